import { describe, expect, test } from '@jest/globals';
import { toSimulated } from '@tradewind/simulation/simulated-system.ts';
import express from 'express';
import * as t from 'tradewind';
import { z } from 'tradewind';
import { SystemTestBed } from '../../../test/harness/system-test-bed.ts';
import { warningsIn } from '../services/service.ts';
import { inspect } from '../systems/runtime/manifest.ts';

const member = z.object({ memberId: t.id });
const club = t.contract('club', { commands: { Join: member }, events: { Joined: member } });
const news = t.contract('news', {
  events: { Sent: member },
  questions: { Count: { question: member, answer: member } },
});
const rules = { id: 'memberId', initial: {}, decide: { Join: club.Joined }, evolve: {} } as const;
const members = t.aggregate(club, 'member', rules);
const rows = { from: [club], row: member, key: 'memberId', on: { Joined: (_: unknown, data: unknown) => data } };
const joining = (more = {}) => t.saga(club, 'joining', { input: member, id: 'memberId', ...more });
const run = () => undefined;
const limited = { run, limits: { atOnce: 1 } };
const rule = { from: [club], key: 'memberId', initial: 0, on: { Joined: () => 1 }, holds: () => true };
const hook = { path: '/hook', headers: [], verify: () => ({}), id: () => '1', handle: run };
const tick = { cron: '0 3 * * *', zone: 'UTC', missed: 'all', send: club.Join, data: () => ({ memberId: 'm' }) };

// The options below are wrong on purpose, as Node.js would run them.
const loose = t as object as Record<string, (...given: unknown[]) => never>;
const ofPart = (part: t.Part) => part.warnings?.() ?? [];
const ofService = (contract: t.Contract, parts: unknown[], more = {}) =>
  warningsIn(loose.service!(contract, parts, more));
const ofSystem = (more: object) => t.system('all', { services: ['./club.ts'], ...more }).warnings;

/** Each kind of declaration, as a function from further options to its warnings. */
const declarations: Record<string, (more: object) => readonly string[] | undefined> = {
  get: (more) => ofPart(t.get('/members/{id}', members, more)),
  post: (more) => ofPart(t.post('/members', club.Join, more)),
  router: (more) => ofPart(t.router('/raw', () => express.Router(), more)),
  aggregate: (more) => ofPart(t.aggregate(club, 'member', { ...rules, ...more })),
  view: (more) => ofPart(loose.view!('members', { ...rows, ...more })),
  totals: (more) => ofPart(loose.view!('members', { ...rows, totals: { all: { by: [], ...more } } })),
  saga: (more) => ofPart(joining(more).step(club.Join, { done: club.Joined, mayStay: true })),
  wait: (more) => ofPart(joining().wait('1s', more).confirm()),
  waitUntil: (more) => ofPart(joining().waitUntil(() => '2030-01-01', more)),
  waitFor: (more) => ofPart(joining().waitFor(club.Joined, { key: 'memberId', ...more })),
  worker: (more) => ofPart(t.worker(club.Join, { run, ...more })),
  limits: (more) => ofPart(t.worker(club.Join, { run, limits: { atOnce: 1, ...more } })),
  each: (more) => ofPart(t.worker(club.Join, { run, limits: { atOnce: 1, each: { by: 'memberId', ...more } } })),
  retries: (more) => ofPart(t.worker(club.Join, { ...limited, retries: more })),
  reaction: (more) => ofPart(t.on(club.Joined, more).send(club.Join)),
  "a reaction's worker": (more) => ofService(club, [members, t.on(club.Joined).run(run, more)]),
  schedule: (more) => ofPart(loose.schedule!('nightly', { ...tick, ...more })),
  webhook: (more) => ofPart(t.webhook(club, 'hook', { ...hook, ...more })),
  port: (more) => ofPart(t.port('bank', { open: run, simulate: run, ...more })),
  ask: (more) => ofPart(t.ask(news.Count, more)),
  answer: (more) => ofPart(t.answer(news.Count, { run: (asked) => asked, ...more })),
  part: (more) => ofPart(t.part({ create: () => ({}), ...more })),
  handler: (more) => ofPart(t.handler([club.Join], { create: () => async () => undefined, ...more })),
  service: (more) => ofService(club, [members], more),
  contract: (more) => ofService(t.contract('empty', more), []),
  message: (more) => ofService(t.contract('some', { events: { Sent: { ...t.versions(member), ...more } } }), []),
  personal: (more) => {
    const name = t.personal(z.string(), { subject: 'memberId', ...more });
    return ofService(t.contract('some', { events: { Sent: member.extend({ name }) } }), []);
  },
  system: ofSystem,
  invariant: (more) => ofSystem({ invariants: [loose.invariant!('it holds', { ...rule, ...more })] }),
  audit: (more) => ofSystem({ invariants: [loose.audit!({ from: [club], begin: run, ...more })] }),
  workload: (more) => {
    const whole = { ...t.system('all', { services: ['./club.ts'] }), services: [] };
    return toSimulated(whole, t.workload({ visits: { one: async () => undefined }, ...more })).warnings;
  },
};

test.each(Object.entries(declarations))('%s warns of an unknown option, and of nothing else', (_, declare) => {
  expect(declare({})).toEqual([]);
  expect(declare({ colour: undefined })).toEqual([]);
  expect(declare({ colour: 'red' })).toEqual([expect.stringContaining('has the option colour, which is ignored')]);
});

describe('a misspelled option', () => {
  test.each([
    ['post', 'onwer', 'owner'],
    ['post', 'ownerField', 'owner'],
    ['post', 'Owner', 'owner'],
    ['post', 'OWNER_ID', 'owner'],
    ['post', 'onwerId', 'owner'],
    ['post', 'ownedBy', 'owner'],
    ['post', 'alow', 'allow'],
    ['post', 'allowed', 'allow'],
    ['post', 'allow_if', 'allow'],
    ['post', 'take', 'takes'],
    ['post', 'fixd', 'fixed'],
    ['get', 'role', 'roles'],
    ['get', 'show', 'shows'],
    ['router', 'alow', 'allow'],
    ['service', 'tenant', 'tenants'],
    ['system', 'multiTenant', 'tenants'],
    ['system', 'tennants', 'tenants'],
    ['system', 'platformrole', 'platformRole'],
    ['system', 'invariant', 'invariants'],
    ['worker', 'limit', 'limits'],
    ['worker', 'deadlineMs', 'deadline'],
    ['limits', 'persecond', 'perSecond'],
    ['each', 'atonce', 'atOnce'],
    ['waitFor', 'timeOut', 'timeout'],
    ['wait', 'wehn', 'when'],
    ['schedule', 'endsOn', 'endOn'],
    ['workload', 'check', 'checks'],
  ])('of a guard is refused: %s with %s', (kind, name, meant) => {
    expect(() => declarations[kind]!({ [name]: true })).toThrow(
      `${name}, which guards nothing: did you mean ${meant}?`,
    );
  });

  test.each([
    ['post', { sumary: 'Join.' }, 'did you mean summary?'],
    ['post', { order: 'asc' }, 'there are roles, owner'],
    ['post', { roles: ['operator'], rules: [] }, 'rules, which is ignored'],
    ['post', { teamOwner: 'billing' }, 'teamOwner, which is ignored'],
    ['get', { showInDocs: true }, 'showInDocs, which is ignored'],
    ['worker', { creditLimit: 5 }, 'creditLimit, which is ignored'],
    [
      'system',
      { tenants: { first: 'north', platformRole: 'all' }, platformRole: 'all' },
      'platformRole, which is ignored',
    ],
    ['service', { owner: 'the club' }, 'owner, which is ignored'],
  ])('that leaves no guard out gets a warning: %s with %j', (kind, more, text) => {
    expect(declarations[kind]!(more)).toEqual([expect.stringContaining(text)]);
  });
});

test('a router refuses a rule that it would not ask, and a route refuses roles that are no list', () => {
  expect(() => declarations['router']!({ allow: () => false })).toThrow('can have no allow');
  expect(() => declarations['get']!({ roles: 'customer' })).toThrow('roles of GET /members/{id} must be a list');
});

test('a route by hand is reviewed too, and the start logs each warning', async () => {
  const route = {
    method: 'GET',
    path: '/raw',
    operationId: 'raw',
    audience: 'public',
    roles: [],
    shared: true,
    problems: [],
  };
  const serving = (more: object) =>
    t.service(club, [members, t.part({ create: () => ({ routes: [loose.defineRoute!({ ...route, ...more })] }) })]);
  expect(() => inspect(serving({ needToken: true }))).toThrow('did you mean needsToken?');
  expect(() => inspect(serving({ owner: 'memberId' }))).toThrow('GET /raw can have no owner');
  const bed = new SystemTestBed();
  await bed.start(serving({ team: 'desk' }));
  await bed.stop();
  expect(bed.logged).toEqual([expect.stringContaining('GET /raw has the option team, which is ignored')]);
});
