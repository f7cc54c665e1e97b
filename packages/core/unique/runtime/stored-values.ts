import { isDeepStrictEqual } from 'node:util';
import { Decoder } from '@tradewind/messages/codec.ts';
import type { Contract, Named } from '@tradewind/messages/contract.ts';
import type { Envelope } from '@tradewind/messages/envelope.ts';
import { mapEntries, type Replace } from '@tradewind/messages/personal.ts';
import { PersonalMessages } from '../../privacy/personal-messages.ts';
import { fieldOf } from '../keys.ts';
import { computableValuesOf, valuesOf, type ByField, type UniqueRules } from '../rule.ts';

export interface Fold {
  initial: unknown;
  evolve(state: unknown, event: Named): unknown;
}

/** The state of an aggregate, and from its first placeholder on, the state that other placeholders give. */
interface Folded {
  state: unknown;
  altered?: { state: unknown } | undefined;
}

/**
 * Computes the unique values of an aggregate from its opened events. All erased people have the same placeholder, so a
 * value that is made from one is left out. The user's code may have changed the placeholder beyond recognition. Such a
 * value is therefore found by a second fold with other placeholders, in which it comes out differently.
 */
export class StoredValues {
  /** Whether an event of the contract has a personal field. */
  readonly mayBePersonal: boolean;
  readonly #rules: UniqueRules;
  readonly #initial: unknown;
  readonly #evolve: (state: unknown, event: Envelope) => unknown;
  readonly #personal: PersonalMessages;

  constructor(rules: UniqueRules, fold: Fold, contract: Contract) {
    const messages = Object.values(contract.events);
    const decoder = new Decoder(messages);
    this.#rules = rules;
    this.#initial = fold.initial;
    this.#evolve = (state, event) => fold.evolve(state, decoder.decode(event));
    this.#personal = new PersonalMessages({ messages, inputs: [], rows: [] });
    this.mayBePersonal = this.#personal.fields.length > 0;
  }

  /** Folds the next events of an aggregate. */
  fold(events: Envelope[], { state, altered }: Folded = { state: this.#initial }): Folded {
    for (const event of events) {
      if (altered || this.#personal.replace(event, alterPlaceholder) !== event)
        altered = { state: this.#evolveAltered(altered ? altered.state : state, event) };
      state = this.#evolve(state, event);
    }
    return { state, altered };
  }

  /** @returns the values, and the fields that an erasure has emptied */
  of({ state, altered }: Folded): { values: ByField; erased: string[] } {
    const values = valuesOf(this.#rules, state);
    if (!altered) return { values, erased: [] };
    const others = computableValuesOf(this.#rules, altered.state);
    const erased = Object.keys(values).filter((field) => values[field] !== others[field]);
    return { values: withoutFields(values, erased), erased };
  }

  #evolveAltered(state: unknown, event: Envelope): unknown {
    try {
      return this.#evolve(state, this.#personal.replace(event, alterPlaceholder));
    } catch {
      // The altered placeholder may not fit its schema, and `evolve` need not take it then.
      return this.#evolve(state, event);
    }
  }
}

export function withoutFields(all: ByField, fields: readonly string[]): ByField {
  return Object.fromEntries(Object.entries(all).filter(([key]) => !fields.includes(fieldOf(key))));
}

const alterPlaceholder: Replace = ({ field, value }) => (isDeepStrictEqual(value, field.erased) ? alter(value) : value);

/** Returns another value of the same form, so that an address or a phone number still looks like one. */
function alter(value: unknown): unknown {
  if (typeof value === 'number') return value + 1;
  if (typeof value === 'boolean') return !value;
  if (typeof value !== 'string') return value ? mapEntries(value, (_, inner) => alter(inner)) : value;
  const text = value.replaceAll(/[a-z]/g, 'x').replaceAll(/\d/g, '1');
  return text === value ? `x${text}` : text;
}
