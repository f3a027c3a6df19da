"""Tokens and files of passwords are secrets, but the manuals and templates for them are not."""

from string import ascii_uppercase

import pytest

from pyvcs.worktree.credentials import assigns_password, has_token
from pyvcs.worktree.unwanted_files import is_secret
from support.counted_work import at_most_steps
from support.made_up_tokens import made_up_token

AWS = made_up_token("AKIA", 15, ascii_uppercase) + "7"
GOOGLE = made_up_token("AIza", 35)
OTHERS = [
    made_up_token("AKIA", 15, ascii_uppercase) + "Z",
    made_up_token("ASIA", 15, ascii_uppercase) + "7",
    made_up_token("sk-or-v1-", 64, "0123456789abcdef"),
]
LENGTHS = {
    "sk-ant-api03-": 95,
    "dckr_pat_": 27,
    "ghp_": 36,
    "gho_": 36,
    made_up_token("github_pat_", 22) + "_": 59,
    "glpat-": 20,
    "AIza": 35,
    "AQ.Ab8RN6": 44,
    "GOCSPX-": 28,
    "ABSK": 128,
    "dckr_oat_": 32,
    made_up_token("ghs_4711_eyJ", 33) + ".": 400,
    "gldt-": 20,
    "glrt-": 20,
    "gsk_": 52,
    "xapp-1-A04711-8192-": 64,
    "hf_": 34,
    "npm_": 36,
    "sk-proj-": 156,
    "sk-": 48,
    "pypi-AgE": 150,
    "xoxb-4096-8192-": 24,
    "sk_live_": 24,
    "rk_live_": 99,
}


@pytest.mark.parametrize(
    "token", [AWS, *OTHERS, *map(made_up_token, LENGTHS, LENGTHS.values())], ids=len
)
def test_a_token_is_a_secret_in_any_text(token):
    for text in ("{}", "Use {}.", 'key="{}"', "https://ann:{}@host/", '"log in:\\n{}\\n"'):
        assert is_secret(b"note.md", text.format(token).encode())
    assert is_secret(b"note.md", token.encode("utf-16"))


def test_a_token_is_found_at_any_distance_from_other_long_words():
    for distance in range(600):
        text = f"{'a' * 20}{' ' * distance} {AWS} {'b' * distance}"
        assert has_token(text.encode())


def test_a_list_of_hashes_takes_no_step_for_each_of_them():
    with at_most_steps(5000):
        assert not has_token(b"".join(b"%040x\n" % number for number in range(10_000)))


@pytest.mark.parametrize("prefix", LENGTHS)
@pytest.mark.parametrize("filler", ["x", "0", "abcdefghi", "YOUR_TOKEN"])
def test_a_placeholder_is_no_token(prefix, filler):
    assert not is_secret(b"README", (prefix + (filler * 200)[: LENGTHS[prefix]]).encode())


@pytest.mark.parametrize(
    "text",
    [
        "AKIA" + "IOSFODNN7EXAMPLE",
        "AKIA" + "LDEQWRTYMNPGHSVC",  # a protein
        f"https://bucket/a.pdf?X-Amz-Credential={AWS}%2F20270101",
        f"data:font/woff;base64,d09GR+{AWS}+mAw",
        f'<script src="https://maps.example/js?key={GOOGLE}">',
        made_up_token("sk_test_", 24),
        made_up_token("pk_live_", 24),
        made_up_token("task-", 48),
        "sk-admin-how-to-set-up-the-accounts-of-a-large-organization",
        "npm_config_registry hf_hub_download",
    ],
    ids=len,
)
def test_what_only_resembles_a_token_is_no_secret(text):
    assert not is_secret(b"page.html", text.encode())


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("prod.env", "PORT=80\nDB_PASSWORD=hunter2\n"),
        *(("prod.env", f"DB_PASSWORD='{first}xK9vq2Lm7'\n") for first in "!<>{[(|`"),
        ("prod.env.bak", "DB_PASS='$2b$hunter2'\r\n"),
        ("app/Staging.env", "DATABASE_URL=postgres://app:hunter2@db/app\n"),
        (".aws/credentials", "[default]\naws_secret_access_key = hunter2\n"),
        ("application_default_credentials.json", '{"refresh_token":"hunter2"}'),
        ("client_secret_7.json", '{"web": {"client_secret": "hunter2"}}'),
        (".npmrc", "//registry.example.org/:_authToken=hunter2\n"),
        (".envrc", 'export API_KEY="hunter2"\n'),
        ("secrets.toml", 'password = "correct horse"\n'),
        ("secrets.yaml", "wifi_password: hunter2\n"),
        (".docker/config.json", '{"auths": {"host": {"auth": "aHVudGVyMg=="}}}'),
    ],
)
def test_a_file_of_credentials_is_a_secret_if_it_sets_a_password(path, text):
    assert is_secret(path.encode(), text.encode())


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("versions.env", "VERSION=8.4\nTOKEN_SECONDS=3600\nBYPASS=proxy\n"),
        ("prod.env", "PASSWORD=\nUSER=ann\n"),
        ("prod.env", 'PASSWORD=""\nTOKEN=<yours>\nSECRET=changeme\nAPI_KEY=your-key\n'),
        ("prod.env", "# The password: ask Ann.\nURL=postgres://app:${PASSWORD}@db/app\n"),
        ("defaults.env", "PASSWORD=hunter2\n"),
        ("example.env", "PASSWORD=hunter2\n"),
        ("prod.env.sample", "PASSWORD=hunter2\n"),
        (".npmrc", "always-auth=true\n//host/:_authToken=${NPM_TOKEN}\n"),
        (".envrc", "export TOKEN=$(pass show api)\nexport SECRET=$OTHER\n"),
        ("secrets.yaml", "password: ENC[AES256_GCM,data:aHVu]\ntoken: {{ .Values.token }}\n"),
        ("secrets.yaml", "password: !secret db1\ntoken: !vault |\nsecret: >2-\npass: {{ db1 }}\n"),
        ("prod.env", "PASSWORD=<password 1>\nTOKEN=`pass show s3`\nSECRET={cipher}a1b2\n"),
        ("secrets.yaml", "password:\n  file: /run/password\n"),
        ("credentials.json", '{"token": null, "password": {"type": "string"}, "auth": false}'),
        ("credentials.json", '{"password": "Enter the password", "token": "API token"}'),
        ("secrets.py", "token = token_hex(16)\n"),
        ("process.env.js", "token = read()\n"),
        ("credentials.md", "password: hunter2\n"),
    ],
)
def test_settings_without_a_real_password_are_no_secret(path, text):
    assert not is_secret(path.encode(), text.encode())


@pytest.mark.parametrize("name", [b"DB_PASSWORD_PROD", b"API_KEY_2", b"tokenStaging"])
def test_the_name_of_a_password_may_end_in_its_stage(name):
    assert assigns_password(b"app.env", name + b"=hunter2")
    assert not assigns_password(b"app.env", name + b"_FILE=/run/db")
