import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { applyPatch } from './search/apply-patch.ts';
import { shopFile as file } from '../../services/shop/file.ts';
import { mutants } from './list.ts';
import { harmfulRepairs } from './repairs.ts';
import { allFound, runMutants } from './search/run-mutants.ts';

const root = new URL('../../', import.meta.url);

describe('the planted bugs', () => {
  test('are at least twenty, each with a name of its own', () => {
    expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
    expect(mutants.length).toBeGreaterThanOrEqual(20);
  });

  test.each([...mutants, ...harmfulRepairs])('$name fits the source', ({ patches }) => {
    const sources = new Map<string, string>();
    for (const patch of patches) {
      const source = sources.get(patch.file) ?? readFileSync(new URL(patch.file, root), 'utf8');
      sources.set(patch.file, applyPatch(source, patch));
    }
  });

  test('is found when it is played, and the unpatched source passes the same seeds', async () => {
    const said: string[] = [];
    const {
      mutants: [hunted],
      unpatched,
    } = await runMutants({ file, among: mutants, seeds: 3, only: 'compensation-lost', say: (line) => said.push(line) });
    expect(hunted?.found?.seeds).toBeLessThanOrEqual(3);
    expect(unpatched).toEqual({ name: 'unpatched', description: expect.any(String), seeds: hunted?.found?.seeds });
    expect(said).toHaveLength(3);
  }, 90_000);

  test('in the runtime of a declaration is found with its own system, which passes unpatched', async () => {
    const hunt = await runMutants({ file, among: mutants, seeds: 3, only: 'state-shared', say: () => undefined });
    expect(allFound(hunt)).toBe(true);
  }, 90_000);

  test('that never comes to an end is neither found nor survived', async () => {
    const hanging = {
      name: 'hanging',
      description: 'no turn ever ends',
      patches: [
        {
          file: 'packages/simulation/system/drain-microtasks.ts',
          find: 'process.nextTick(resolve)',
          replace: 'void resolve',
        },
      ],
    };
    const hunt = await runMutants({ file, seeds: 1, among: [hanging], timeoutMs: 2_000, say: () => undefined });
    expect(hunt.mutants).toEqual([
      { name: hanging.name, description: hanging.description, error: expect.stringMatching(/^seed 1: /) },
    ]);
    expect(allFound(hunt)).toBe(false);
  });

  test('whose target is gone is not taken for found', async () => {
    const gone = {
      name: 'gone',
      description: 'is of a source that has changed since',
      patches: [{ file: 'services/orders/domain/order.ts', find: 'no such text', replace: '' }],
    };
    const hunt = await runMutants({ file, seeds: 1, among: [gone], say: () => undefined });
    expect(hunt.mutants).toEqual([
      { name: gone.name, description: gone.description, error: expect.stringContaining('target-gone') },
    ]);
    expect(allFound(hunt)).toBe(false);
  });
});
