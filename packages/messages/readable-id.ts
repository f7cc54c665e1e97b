/**
 * Decodes an id that was encoded because the original was not a valid id, such as `_..231001` to `#1001`. Any other id
 * is returned as it is.
 */
export function readableId(id: string): string {
  if (!id.startsWith('_.')) return id;
  try {
    const text = decodeURIComponent(id.slice(2).replaceAll(/\.([0-9A-F]{2})/g, '%$1'));
    // If the decoded text has only characters that are valid in an id, the id is taken to be an original, not an
    // encoded one.
    return /^[\w.-]*$/.test(text) ? id : text;
  } catch {
    return id;
  }
}
