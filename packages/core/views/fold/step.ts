import type { EventType } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import type { PersonalField } from '@tradewind/messages/personal.ts';
import type { Folds } from '../../retention/expires-with.ts';
import type { AnyDefinition } from '../definition.ts';
import type { OpenRow } from './open-row.ts';

/** The pure core of a view. It does not recognise a repeated event: `foldRecords` does. */
export interface Fold {
  /** The events that have a handler. */
  readonly events: readonly EventType[];
  readonly handlers: readonly { event: EventType; handle: AnyDefinition['on'][string] }[];
  readonly key: AnyDefinition['key'];
  /** For a view that appends, the field that is its key. Each step then makes an entry out of no row. */
  readonly appendsTo: string | undefined;
  readonly folds?: Folds;
  /** The topics that carry the view's events, and the notices with which its rows expire. */
  readonly topics: readonly string[];
  /**
   * Returns an event's effect on the view, after upcasting.
   * @returns undefined if the view skips the event
   * @throws CodedError `view-key-invalid` · `view-fold-failed` · `message-from-the-future`
   */
  stepOf(envelope: Envelope): Step | undefined;
  /** The personal fields of a row. */
  readonly personal: readonly PersonalField[];
  /** Returns a row with each personal value, encrypted or not, replaced by the placeholder. */
  blank(row: string): string;
  /** Returns an event with each personal value replaced by the placeholder. */
  blankEvent: (envelope: Envelope) => Envelope;
  /**
   * The same fold with placeholders for all personal values. It takes events as stored, and needs no decryption key.
   */
  readonly withoutKeys: Fold;
}

/** The effect of one event on one row. */
export interface Step {
  /** The row's key. For an event that has a tenant, it also names that tenant. */
  key: string;
  /**
   * Returns the row after the event. Rows are JSON text, so that a handler cannot change one in place. `undefined`
   * stands for no row.
   * @throws CodedError `view-fold-failed` · `view-row-invalid`
   */
  apply: (row: string | undefined) => string | undefined;
  /** Gives what `apply` gives, at less cost for a row with long lists. If it throws, the row is spoilt, and only `apply` tells why. */
  applyOpen?: ((row: OpenRow) => OpenRow | undefined) | undefined;
}
