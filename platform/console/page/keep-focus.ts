/**
 * Keeps the keyboard focus in the page. A browser forgets the focus when the element that has it is removed or
 * disabled, as a button is after it has done its work. This moves the focus to the panel that the element was in, or
 * else to the page, so that Tab goes on from there.
 */
export function keepFocus(root: HTMLElement): void {
  let last: { element: Element; path: EventTarget[] } | undefined;
  const isGone = (element: Element) => !element.isConnected || element.matches(':disabled');
  root.addEventListener('focusin', (event) => {
    if (event.target instanceof Element) last = { element: event.target, path: event.composedPath() };
  });
  // Some browsers also fire `focusout` for a removal, just before it happens.
  root.addEventListener('focusout', ({ target }) =>
    queueMicrotask(() => {
      if (last?.element === target && document.activeElement !== target && !isGone(last.element)) last = undefined;
    }),
  );
  new MutationObserver(() => {
    if (!last || !isGone(last.element)) return;
    const around = last.path.find(
      (each): each is HTMLElement => each instanceof HTMLElement && each.isConnected && each.matches('.panel, main'),
    );
    last = undefined;
    if (!around) return;
    around.tabIndex = -1;
    around.addEventListener('blur', () => document.hasFocus() && around.removeAttribute('tabindex'), { once: true });
    around.focus({ preventScroll: true });
  }).observe(root, { subtree: true, childList: true, attributeFilter: ['disabled'] });
}
