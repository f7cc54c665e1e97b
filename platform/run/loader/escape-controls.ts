/** Matches control characters, characters that reorder or hide text, and line and paragraph separators. */
const CONTROLS = /[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}\u206a-\u206f\ufff9-\ufffb]/gu;

/** Escapes characters that could control a terminal or break a line, as `\u001b`. JSON text keeps its meaning. */
export function escapeControls(text: string): string {
  return text.replaceAll(CONTROLS, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Escapes control characters as `escapeControls` does, but keeps tabs and line breaks. */
export function escapeControlsInLines(text: string): string {
  return text.replaceAll(/[^\t\r\n]+|\r(?!\n)/g, escapeControls);
}
