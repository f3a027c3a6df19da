// While the changes of others are shown, what you work on stays where it is: the focus, the caret
// in its text, and the row under the mouse.

import {followedInJson} from './json_caret.js';
import {select, selectionOf, textOf} from './text_field.js';

export class Steady {
  #parent;
  #mouse; // where it rests in the parent, unless you have pressed a key since
  #slid; // the control that has come under the resting mouse
  #clicked; // you expect this control to go away
  #gap = 0; // pixels above the content, where scrolling up can't make up for a removed row

  constructor(parent) {
    this.#parent = parent;
    parent.addEventListener('pointermove', ({clientX, clientY}) => {
      this.#mouse = [clientX, clientY];
      if (this.#controlUnderMouse() !== this.#slid) this.#slid = undefined;
    });
    parent.addEventListener('keydown', () => {
      [this.#mouse, this.#slid] = [];
    });
    parent.addEventListener('pointerleave', () => {
      [this.#mouse, this.#slid, this.#gap] = [undefined, undefined, 0];
      parent.style.padding = '';
    });
    parent.addEventListener('click', event => this.#guard(event), {capture: true});
  }

  // Let `show` update the parent after a change.
  during(change, show) {
    // A card that you move stays under the mouse, so that the next click moves it further.
    const isOwn = change?.own?.some(({op}) => op !== 'move');
    const restoreFocus = this.#rememberFocus(change);
    if (isOwn || !this.#parent.isConnected) {
      show();
      return restoreFocus();
    }
    const aimed = this.#controlUnderMouse(),
      anchor = this.#anchor(),
      top = anchor?.getBoundingClientRect().top;
    show();
    restoreFocus();
    if (anchor?.isConnected) this.#scrollBy(anchor.getBoundingClientRect().top - top);
    const isAiming = aimed && aimed !== this.#clicked;
    if (isAiming && this.#controlUnderMouse() !== aimed) this.#slid = this.#controlUnderMouse();
  }

  // Ignore a click that was meant for what was there before. After the first half of a double
  // click, that is the row or conflict that you have just removed.
  #guard(event) {
    const control = event.target.closest(CONTROLS);
    const isRepeated = event.detail > 1 && control?.matches('.remove, .conflict button');
    if (isRepeated || (control && control === this.#slid)) {
      event.preventDefault();
      event.stopPropagation();
    }
    [this.#slid, this.#clicked] = [undefined, control];
  }

  #underMouse() {
    return this.#mouse && document.elementFromPoint(...this.#mouse);
  }

  #controlUnderMouse() {
    return this.#underMouse()?.closest(CONTROLS) ?? undefined;
  }

  // Return the element that must not move on the screen. Without one, the browser chooses.
  #anchor() {
    const pointed = this.#underMouse()?.closest(`${CONTROLS}, .member`),
      focused = document.activeElement;
    if (pointed) return pointed;
    const {top, bottom} = focused.getBoundingClientRect();
    return this.#parent.contains(focused) && bottom > 0 && top < innerHeight ? focused : undefined;
  }

  #scrollBy(distance) {
    if (!distance) return;
    if (!this.#mouse) return scrollBy(0, distance);
    const wanted = scrollY - this.#gap + distance;
    this.#gap = Math.max(0, -wanted);
    this.#parent.style.padding = `${this.#gap}px 0 100vh`; // so that a short page can scroll
    scrollTo(0, Math.max(0, wanted));
  }

  // Return a function that gives the focus back, which an element loses when its row moves.
  #rememberFocus(change) {
    const focused = document.activeElement;
    if (!this.#parent.contains(focused)) return () => {};
    const {pointer} = focused.dataset,
      direction = focused.selectionDirection;
    const hasCaret = change?.ops.length > 0 && pointer !== undefined && Boolean(direction);
    const old = hasCaret && selectionOf(focused),
      selection = hasCaret && change.follow({pointer, ...old});
    const wholeText = selection && focused.matches('.whole') && textOf(focused);
    // `follow` knows only strings. If you have selected a number, no digit of its successor may remain.
    const isWholeNumber =
      hasCaret && 'number' in focused && selectedLength(focused) === focused.value.length;
    return () => {
      if (!focused.isConnected) return;
      if (document.activeElement !== focused) focused.focus({preventScroll: true});
      if (isWholeNumber) focused.select();
      else if (wholeText)
        select(focused, followedInJson(old, wholeText, textOf(focused), selection), direction);
      else if (selection) select(focused, selection, direction);
    };
  }
}

const selectedLength = field => field.selectionEnd - field.selectionStart;

const CONTROLS = 'button, input[type="checkbox"]';
