"""Merge JSON, YAML, TOML and INI by value, and keep the text around the values.

Start with `merge_by_value` in merge/file/merge_document.py.

    choose   DocumentFormat   read_document.py lists the formats to try
    parse    Document, Node   json_text.py, read_yaml.py, read_toml.py, read_ini.py
    merge    MergedValue      merge/json/, which sees only values
    write    bytes            write_document.py, from the text that pieces.py has split
    check    bytes            duplicate_keys.py and check_quotes.py
                              yaml_aliases.py and stray_aliases.py, with load_yaml.py

document.py has the steps that all formats share. reparse.py and reparse_json.py only save time.
If a step raises InvalidDocument, the driver merges by lines. After CannotWrite, even a clean result
is a conflict. json_nodes.py finds the positions of JSON values, and resolved_document.py writes a
resolution into its document. spellings.py restores the quotes and tags of a chosen value.

Why not load, merge and dump? That loses comments, quotes and layout. So a Node knows its position,
and the writer copies text from the versions. Copied text can mean something else in its new
surroundings, so the result is parsed again and compared with the merged value.

Why not merge by lines alone? Edits of neighbouring keys would conflict, and a key that both sides
add on different lines would be there twice. A merge by lines is used if its value passes a check,
but it never settles a conflict in JSON.
Tests: tests/merge/documents/, tests/laws/.
"""
