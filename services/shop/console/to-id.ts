/**
 * Encodes typed text as an id, the inverse of `readableId`: `#1001` becomes `_..231001`. A valid id is returned as it
 * is.
 */
export function toId(typed: string): string {
  const text = typed.trim().normalize('NFC');
  if (/^[\w.-]*$/.test(text)) return text;
  const bytes = [...new TextEncoder().encode(text)].map((byte) => {
    const character = String.fromCharCode(byte);
    return /[\w-]/.test(character) ? character : `.${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  });
  return `_.${bytes.join('')}`;
}
