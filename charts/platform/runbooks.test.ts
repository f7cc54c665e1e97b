import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import { describeWith } from '../../test/harness/describe-with.ts';
import { runTradewind } from '../../test/harness/run-tradewind.ts';
import { alertsOf, readRules, WITH_BACKUPS, WITH_OPERATOR } from '../test/alert-rules.ts';

const runbooks = readFileSync(path.join(import.meta.dirname, '../../docs/reference/alerts.md'), 'utf8');

test('each command of the platform that a runbook has exists', async () => {
  const commands = new Set(
    [...runbooks.matchAll(/npx tradewind ((?:[a-z][a-z-]* ?){1,2})/g)].map(([, words = '']) => words),
  );
  expect(commands.size).toBeGreaterThan(8);
  for (const command of commands) {
    const { out } = await runTradewind('', [...command.trim().split(' '), '--help']);
    expect(out).toContain(`Usage: tradewind ${command.trim()} [options]`);
  }
});

describeWith('helm', () => {
  test('each alert has a section in docs/reference/alerts.md, and each section an alert', () => {
    const sections = [...runbooks.matchAll(/^### (Tradewind\w+)$/gm)].map(([, name]) => name);
    expect(sections).toEqual([...new Set(sections)]);
    expect(new Set(sections)).toEqual(
      new Set(alertsOf(readRules(WITH_BACKUPS, WITH_OPERATOR)).map(({ alert }) => alert)),
    );
  });
});
