import { expect, test } from '@jest/globals';
import { openKeyStore } from '@tradewind/core/privacy/keys/open.ts';
import { testDatabase } from '../../../test/harness/database.ts';
import { copyKeys, hasKeys } from './copy-keys.ts';
import { Session } from './session.ts';

test('a later round brings new keys, and destroys those of a person who was erased meanwhile', async () => {
  const [from, to] = await Promise.all([testDatabase(), testDatabase()]);
  expect(await hasKeys(to.url)).toBe(false);
  const [old, fresh] = await Promise.all([openKeyStore(from.url), openKeyStore(to.url)]);
  const source = await Session.open(from.url, 'read');
  try {
    await old.add(['ada', 'bob'].map((subject) => ({ subject, secret: `first of ${subject}` })));
    const since = await copyKeys(source, 'personal_keys', fresh);
    await old.add([{ subject: 'ada', secret: 'second' }]);
    await old.erase([{ subject: 'bob', by: 'olga', at: '2030-01-01T00:00:00.000Z' }]);
    await copyKeys(source, 'personal_keys', fresh, since);
    expect(await fresh.find(['ada', 'bob'])).toEqual(await old.find(['ada', 'bob']));
    expect(await fresh.erasures()).toEqual(await old.erasures());
    expect(await hasKeys(to.url)).toBe(true);
  } finally {
    await Promise.all([old, fresh, source].map((each) => each.close()));
    await Promise.all([from.drop(), to.drop()]);
  }
});
