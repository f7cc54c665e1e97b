import { createHook } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import { Socket } from 'node:net';
import { countAllocations } from '../../allocations.ts';

/**
 * A message to this module, which is preloaded into a proxy: a counter's name starts counting, and `stop` ends it.
 * Bytes and objects are counted separately, since the hooks that count objects allocate, and slow the process down
 * permanently.
 */
export type CountCommand = keyof typeof counters | 'stop';
export type Counts = Record<string, number>;

const counters = { bytes: countBytes, objects: countObjects };
const RESOURCES: Record<string, string> = {
  PROMISE: 'promises',
  Timeout: 'timers',
  Immediate: 'immediates',
  TickObject: 'ticks',
};

function countBytes(): () => Counts {
  const endCount = countAllocations();
  return () => ({ 'KB allocated': endCount() / 1_024 });
}

function countObjects(): () => Counts {
  const names = [...Object.values(RESOURCES), 'AbortControllers', 'listeners', 'socket writes'];
  const counts: Counts = Object.fromEntries(names.map((name) => [name, 0]));
  const count = (name: string | undefined): void => {
    if (name !== undefined) counts[name] = (counts[name] ?? 0) + 1;
  };
  const countCalls = (owner: object, method: string, name: string): void => {
    const original = Reflect.get(owner, method) as (...args: unknown[]) => unknown;
    const counting = new Proxy(original, {
      apply: (target, self, args) => (count(name), Reflect.apply(target, self, args)),
      construct: (target, args) => (count(name), Reflect.construct(target, args) as object),
    });
    Reflect.set(owner, method, counting);
  };
  countCalls(globalThis, 'AbortController', 'AbortControllers');
  countCalls(EventTarget.prototype, 'addEventListener', 'listeners');
  countCalls(EventEmitter.prototype, 'on', 'listeners');
  countCalls(Socket.prototype, '_write', 'socket writes');
  countCalls(Socket.prototype, '_writev', 'socket writes');
  createHook({ init: (_, type) => count(RESOURCES[type]) }).enable();
  return () => counts;
}

let stop = (): Counts => ({});
process.on('message', (command: CountCommand) => {
  if (command !== 'stop') stop = counters[command]();
  process.send?.(command === 'stop' ? stop() : {});
});
