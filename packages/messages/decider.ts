/**
 * All behaviour of an aggregate, as pure functions.
 *
 * `decide` returns the events that follow from a command: none if there is nothing to do, such as for a repeated command.
 * It throws a `Refusal` if the state does not allow the command. `evolve` never throws.
 */
export interface Decider<Command, Event, State> {
  decide(command: Command, state: State): Event[];
  evolve(state: State, event: Event): State;
  initial: State;
}

/** A command that the state does not allow. `code` is stable and listed in docs/reference/errors.md. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly code: string;
  constructor(code: string, detail: string) {
    super(detail);
    this.code = code;
  }
}

/** Returns the state after `events`, from `state` or from the initial one. */
export function fold<State, Event>(
  decider: Pick<Decider<never, Event, State>, 'evolve' | 'initial'>,
  events: Iterable<Event>,
  state: State = decider.initial,
): State {
  for (const event of events) state = decider.evolve(state, event);
  return state;
}
