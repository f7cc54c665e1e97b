import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { TokenCache } from './tokens.ts';

test.each([
  ['fails', () => Promise.reject(new Error('it is away'))],
  ['hangs', () => new Promise<void>(() => undefined)],
])(
  'a token is shared, renewed after half of its life, and used to its end while the provider %s',
  async (_, outage) => {
    const clock = new VirtualClock();
    let [issued, isAway] = [0, false];
    const tokens = new TokenCache({
      clock,
      async fetchToken() {
        if (isAway) await outage();
        return { token: `t${(issued += 1)}`, expiresAt: clock.now() + 60_000 };
      },
    });
    const after = (ms: number) => clock.sleep(ms).then(() => tokens.get());
    expect(await Promise.all([tokens.get(), tokens.get()])).toEqual(['t1', 't1']);
    expect([await after(29_000), await after(2_000)]).toEqual(['t1', 't2']);
    isAway = true;
    expect(await after(40_000)).toBe('t2');
    await expect(after(20_000)).rejects.toMatchObject({ kind: 'disconnected' });
    isAway = false;
    tokens.forget(await tokens.get());
    expect(await tokens.get()).toBe('t4');
  },
);
