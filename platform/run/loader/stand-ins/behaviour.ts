import { port } from '@tradewind/core/parts/port.ts';

const SHARE_REJECTED = 0.15;
const SHARE_LATE = 0.15;
const MAX_DELAY_MS = 12_000;
/** Like the other faults of a simulation, delays must end, so that the run can come to rest. */
const DELAYS_END_MS = 20_000;

/** The answers that a step knows, by the names of their events. */
export interface Choices {
  done: string[];
  rejected: string[];
}

/** Chooses the answer to a command. A key always gets the same answer. */
interface Behaviour {
  answer(command: string, key: string): Promise<string | undefined>;
}

/**
 * Declares the port by which a derived stand-in chooses its answers. A simulation draws them by its seed, and puts faults
 * on the port. Elsewhere every step succeeds at once.
 */
export function behaviourOf(service: string, choicesFor: (command: string, key: string) => Choices) {
  return port<Behaviour>(service, {
    open: () => ({ answer: async (command, key) => choicesFor(command, key).done[0] }),
    simulate({ durable, runtime: { clock, random } }) {
      const { drawn, until } = durable(() => ({
        drawn: new Map<string, { type: string | undefined; at: number }>(),
        until: clock.now() + DELAYS_END_MS,
      }));
      const draw = ({ done, rejected }: Choices) => {
        const types = rejected.length > 0 && random.next() < SHARE_REJECTED ? rejected : done;
        const delayMs = random.next() < SHARE_LATE ? Math.ceil(random.next() * MAX_DELAY_MS) : 0;
        return { type: types[Math.floor(random.next() * types.length)], at: Math.min(clock.now() + delayMs, until) };
      };
      return {
        async answer(command, key) {
          const chosen = drawn.get(key) ?? draw(choicesFor(command, key));
          drawn.set(key, chosen);
          if (chosen.at > clock.now()) await clock.sleep(Math.min(chosen.at - clock.now(), MAX_DELAY_MS));
          return chosen.type;
        },
      };
    },
  });
}
