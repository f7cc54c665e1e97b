const KEY_MARK = '#';

/** The path at which a service in a process of its own streams its hints. */
export const HINTS_PATH = '/.well-known/tradewind/hints';

/**
 * Returns the `Wakeup` channel of one key in a family, such as one saga among the outcomes of a service. The channel has
 * only a digest of the key, so a hint is short and tells no id. Two keys with the same digest cost a needless poll.
 */
export function keyedChannel(family: string, key: string): string {
  return `${family}${KEY_MARK}${digestOf(key).toString(36)}`;
}

/** FNV-1a, which needs nothing of Node: the client for browsers imports the module that names an outcome's channel. */
export function digestOf(key: string): number {
  let digest = 0x811c9dc5;
  for (let at = 0; at < key.length; at += 1) digest = Math.imul(digest ^ key.charCodeAt(at), 0x01000193);
  return digest >>> 0;
}

/** Returns the family of a channel. A hint on the family itself stands for any of its keys. A channel without a key is its own family. */
export function familyOf(channel: string): string {
  const at = channel.indexOf(KEY_MARK);
  return at < 0 ? channel : channel.slice(0, at);
}
