/** Partitions of a new topic, unless `KAFKA_PARTITIONS` says otherwise. No code may assume that a topic has this number. */
export const PARTITIONS = 4;

/** An exchange of the work queue. */
export interface Exchange {
  name: string;
  kind: 'direct' | 'fanout' | 'topic';
}

/** The exchange of all commands that have a queue of their own. The routing key is the name of that queue. */
export const commandExchange: Exchange = { name: 'tradewind.commands', kind: 'direct' };

/** Returns the topic that has the events of a service. */
export function topicOf(service: string): string {
  return `tradewind.${service}`;
}

/** Returns the `source` of the messages that a service writes. */
export function sourceOf(service: string): string {
  return `/tradewind/${service}`;
}

/** Converts a name to kebab case, such as `HoldRoom` to `hold-room`. */
export function kebabCase(name: string): string {
  return name
    .replaceAll(/([a-z0-9])([A-Z])/g, '$1-$2')
    .replaceAll(/([A-Z])([A-Z][a-z])/g, '$1-$2')
    .toLowerCase();
}

/** Converts a name to Pascal case, such as `hold-room` to `HoldRoom`. */
export function pascalCase(name: string): string {
  return name.replaceAll(/(?:^|[^A-Za-z0-9]+)([A-Za-z0-9]?)/g, (_, first: string) => first.toUpperCase());
}

/** Returns the topics that carry these events. */
export function topicsOfEvents(events: readonly { service: string }[]): string[] {
  return [...new Set(events.map(({ service }) => topicOf(service)))];
}

/** Returns the name of an environment variable, such as `ORDER_HISTORY_URL` for `order-history` and `URL`. */
export function toVariable(name: string, suffix: string): string {
  return `${name.replaceAll('-', '_').toUpperCase()}_${suffix}`;
}
