import { describe, expect, test } from '@jest/globals';
import { applyPatch, PatchError } from './apply-patch.ts';

describe('a patch', () => {
  const patch = { file: 'a.ts', find: 'await commit()', replace: 'commit()' };

  test('replaces its target', () => {
    expect(applyPatch('x; await commit(); y;', patch)).toBe('x; commit(); y;');
  });

  test('finds its target however its lines are broken', () => {
    const broken = "call(\n  'a',\n  [one, two],\n);\nnext();";
    expect(applyPatch(broken, { file: 'a.ts', find: "call('a', [one, two]);", replace: 'call();' })).toBe(
      'call();\nnext();',
    );
    expect(() => applyPatch('await\ncommit()', { ...patch, find: 'awaitcommit()' })).toThrow(PatchError);
  });

  test('takes no dollar sign for a reference', () => {
    expect(applyPatch('x; await commit();', { ...patch, replace: '`$&${$1}`' })).toBe('x; `$&${$1}`;');
  });

  test('whose target is gone fails by name', () => {
    expect(() => applyPatch('x; commit();', patch)).toThrow(
      expect.objectContaining({ name: 'PatchError', code: 'target-gone' }),
    );
  });

  test('whose target stands there twice fails by name', () => {
    expect(() => applyPatch('await commit(); await commit();', patch)).toThrow(
      expect.objectContaining({ code: 'target-not-unique' }),
    );
  });

  test('that changes nothing fails by name', () => {
    expect(() => applyPatch('await commit();', { ...patch, replace: patch.find })).toThrow(PatchError);
  });
});
