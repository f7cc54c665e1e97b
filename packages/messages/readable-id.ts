/**
 * What an id was made from, where it was encoded because the original has not the form of an id: `#1001` for `_..231001`.
 * Any other id is returned as it is.
 */
export function readableId(id: string): string {
  if (!id.startsWith('_.')) return id;
  try {
    const text = decodeURIComponent(id.slice(2).replaceAll(/\.([0-9A-F]{2})/g, '%$1'));
    return /^[\w.-]*$/.test(text) ? id : text; // such a text needs no encoding
  } catch {
    return id;
  }
}
