/** Control characters, what reorders or hides the text after it, and the separators of lines and paragraphs. */
const CONTROLS = /[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}\u206a-\u206f\ufff9-\ufffb]/gu;

/** Writes the characters that would steer a terminal, or break a line, as `\u001b`. JSON keeps its meaning. */
export function escapeControls(text: string): string {
  return text.replaceAll(CONTROLS, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** As `escapeControls`, but tabs and the ends of lines stay. */
export function escapeControlsInLines(text: string): string {
  return text.replaceAll(/[^\t\r\n]+|\r(?!\n)/g, escapeControls);
}
