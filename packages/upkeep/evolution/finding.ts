/** One finding of the compatibility check about a message, a part or a service. */
export interface Finding {
  /**
   * The severity. `unknown`: something has changed, and the check cannot judge it. A `note` names a limit of the check,
   * and fails nothing.
   */
  level: 'break' | 'unknown' | 'safe' | 'note';
  code: FindingCode;
  /** The qualified name of the message or part, such as `rooms.Held` or `rooms.room`; or the name of a service. */
  message: string;
  version?: number;
  /** The affected field's path, such as `lines[].price`. It is absent for the message as a whole. */
  field?: string;
  /** The change, described in a sentence. */
  detail: string;
  /** The services that the change breaks, or may break. */
  services: string[];
  cure?: string;
}

export type FindingCode =
  | 'field-gone'
  | 'field-required'
  | 'field-optional'
  | 'field-refused'
  | 'type-narrowed'
  | 'type-widened'
  | 'schema-unjudged'
  | 'message-gone'
  | 'message-renamed'
  | 'message-unknown'
  | 'route-changed'
  | 'version-dropped'
  | 'version-unknown'
  | 'upcaster-missing'
  | 'upcaster-fails'
  | 'upcaster-untried'
  | 'no-order'
  | 'part-gone'
  | 'part-renamed'
  | 'id-changed'
  | 'event-moved'
  | 'event-ignored'
  | 'command-moved'
  | 'view-edited'
  | 'mark-added'
  | 'mark-removed'
  | 'question-edited'
  | 'service-gone'
  | 'service-renamed'
  | 'parts-unrecorded'
  | 'abandoned'
  | 'message-added'
  | 'version-added'
  | 'version-edited'
  | 'code-unjudged';

/** Joins names as `a`, `a and b`, or `a, b and c`. */
export function listOf(names: string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}
