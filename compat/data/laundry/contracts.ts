import { contract, id, z } from 'tradewind';

export const kept = { retention: '10s' } as const;
export const program = { start: `"${process.execPath}" program.ts` };

export const bag = z.object({ bagId: id });
export const order = bag.extend({ fabric: z.string() });

export const machines = contract('machines', {
  commands: { Wash: order, Unload: bag },
  events: { Washed: bag.extend({ key: z.string() }), TooDelicate: bag, Unloaded: bag, Dried: bag },
});

export const counter = contract('counter', {
  commands: { Hang: bag, Collect: bag },
  events: { HandedIn: order, Ready: bag, Returned: bag, Hung: bag, Collected: bag },
});
