import { href, parseAddress } from './address.ts';

/** A page that is shown again gets its rows within this time, and is scrolled to its place as it grows. */
const SETTLES_WITHIN_MS = 3_000;

/** The address, with its tab and filter, and the scroll position at which each page was left. */
const left = new Map<string, { hash: string; scrollY: number }>();

/** Notes where the user leaves a page. Call it before the next page is shown. */
export function noteDeparture(hash: string): void {
  left.set(href(parseAddress(hash).segments), { hash, scrollY });
}

/** Returns the address of a page as it was when the user left it. */
export function lastAddressOf(segments: string[]): string {
  return left.get(href(segments))?.hash ?? href(segments);
}

/** Scrolls to where the user has left this address, or else to the top. @returns a function that ends the scrolling */
export function scrollToPlace(hash: string, isReturn: boolean): () => void {
  const before = left.get(href(parseAddress(hash).segments));
  const top = isReturn && before?.hash === hash ? before.scrollY : 0;
  scrollTo(0, top);
  const growth = new ResizeObserver(() => {
    scrollTo(0, top);
    if (scrollY >= top) growth.disconnect();
  });
  if (top > 0) growth.observe(document.body);
  setTimeout(() => growth.disconnect(), SETTLES_WITHIN_MS);
  return () => growth.disconnect();
}
