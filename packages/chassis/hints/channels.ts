import { crc32 } from 'node:zlib';

const KEY_MARK = '#';

/**
 * Returns the `Wakeup` channel of one key in a family, such as one saga among the outcomes of a service. The channel has
 * only a digest of the key, so a hint is short and tells no id. Two keys with the same digest cost a needless look.
 */
export function keyedChannel(family: string, key: string): string {
  return `${family}${KEY_MARK}${crc32(key).toString(36)}`;
}

/** Returns the family of a channel. A hint on the family itself stands for any of its keys. A channel without a key is its own family. */
export function familyOf(channel: string): string {
  const at = channel.indexOf(KEY_MARK);
  return at < 0 ? channel : channel.slice(0, at);
}
