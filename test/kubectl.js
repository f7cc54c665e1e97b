#!/usr/bin/env node
/**
 * Stands in for kubectl, and for the cluster behind it, in a folder (KUBECTL_FOLDER): objects are files `KIND-NAME.json`. A Job that is created
 * gets a pod, whose log and exit code are those that `play.json` there says; `breaks` cuts the log off after so many lines, once, and `rotated` of them are gone
 * then; one that `hangs` does not end. A Job whose last argument is a key of `codes` ends with that code. `otherJobs` are only listed.
 */
import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';

const folder = process.env.KUBECTL_FOLDER;
const args = process.argv.slice(2);
appendFileSync(path.join(folder, 'calls'), `${JSON.stringify(args)}\n`);
const [verb, ...words] = args.slice(
  args.findIndex((word, at) => !word.startsWith('--') && !args[at - 1]?.startsWith('--')),
);
const file = (kind, name) => path.join(folder, `${kind}-${name}.json`);
const read = (name) => JSON.parse(readFileSync(path.join(folder, name), 'utf8'));
const objects = (kind) =>
  readdirSync(folder)
    .filter((each) => each.startsWith(`${kind}-`))
    .map(read);
const print = (value) => process.stdout.write(typeof value === 'string' ? value : JSON.stringify(value));
const refuse = (why) => {
  process.stderr.write(`Error from server: ${why}\n`);
  process.exit(1);
};

/** Refuses a Lease that was written since its writer read it, or any Lease if `play.json` has `forbidsLeases`. */
function admitLease({ metadata }) {
  if (read('play.json').forbidsLeases) refuse('(Forbidden) leases are forbidden');
  const there = existsSync(file('lease', metadata.name)) ? read(`lease-${metadata.name}.json`).metadata : {};
  if (there.resourceVersion !== metadata.resourceVersion) refuse(verb === 'create' ? '(AlreadyExists)' : '(Conflict)');
  metadata.resourceVersion = String(Number(metadata.resourceVersion ?? 0) + 1);
}

function create() {
  const given = JSON.parse(readFileSync(0, 'utf8'));
  for (const object of given.items ?? [given]) {
    object.metadata.uid = 'uid-1';
    if (object.kind === 'Lease') admitLease(object);
    writeFileSync(file(object.kind.toLowerCase(), object.metadata.name), JSON.stringify(object));
  }
  print(given);
}

/** Returns the Job's pod, which has ended unless its log is still to be cut off. */
function pod() {
  const { code: usual, codes = {}, breaks } = read('play.json');
  const [job] = objects('job');
  const code = codes[job?.spec?.template.spec.containers[0].args.at(-1)] ?? usual;
  const running = breaks !== undefined && !existsSync(path.join(folder, 'broken'));
  return {
    metadata: { name: 'pod-1' },
    status: {
      phase: 'Running',
      containerStatuses: [{ state: running ? { running: {} } : { terminated: { exitCode: code } } }],
    },
  };
}

/** Merges the annotations and the spec of a patch into an object. */
function patch(kind, name) {
  const [object, { metadata, spec }] = [read(`${kind}-${name}.json`), JSON.parse(words.at(-1))];
  const annotations = Object.entries({ ...object.metadata.annotations, ...metadata?.annotations });
  object.metadata.annotations = Object.fromEntries(annotations.filter(([, value]) => value !== null));
  writeFileSync(file(kind, name), JSON.stringify({ ...object, spec: { ...object.spec, ...spec } }));
}

function get(kind, name, selector) {
  if (kind === 'deployments')
    return print({ items: objects('deployment').filter(({ selected }) => selected === selector) });
  if (kind.endsWith('.strimzi.io') && !existsSync(file(kind, name))) return print({ items: objects(kind) });
  if (kind === 'jobs') return print({ items: [...objects('job'), ...(read('play.json').otherJobs ?? [])] });
  if (kind === 'pods')
    return print({ items: readdirSync(folder).some((each) => each.startsWith('job-')) ? [pod()] : [] });
  return getOne(kind, name);
}

function getOne(kind, name) {
  if (kind === 'pod') return print(pod());
  if (existsSync(file(kind, name))) return print(read(`${kind}-${name}.json`));
  return words.includes('--ignore-not-found') ? print('') : refuse(`${kind} "${name}" not found`);
}

function logs() {
  const { lines, breaks, rotated = 0, hangs } = read('play.json');
  const broken = path.join(folder, 'broken');
  const cut = breaks !== undefined && !existsSync(broken);
  if (cut) writeFileSync(broken, '');
  const stamped = lines.map((line, index) =>
    words.includes('--timestamps') ? `2026-03-01T10:00:00.${String(index).padStart(9, '0')}Z ${line}\n` : `${line}\n`,
  );
  print(stamped.slice(cut ? 0 : rotated, cut ? breaks : undefined).join(''));
  if (hangs) setInterval(() => undefined, 1_000);
}

/** Fakes a port-forward. On request it ends, as if its pod had gone, or it prints an error and hangs. */
function portForward() {
  const [local] = words.at(-1).split(':');
  let hangs = false;
  const server = createServer((request, response) => {
    if (hangs) return;
    response.end(`by ${process.pid}`);
    const [, action, message] = request.url.split('/');
    if (action === 'die') setImmediate(() => process.exit(1));
    hangs = action === 'hang';
    if (hangs) process.stderr.write(`${decodeURIComponent(message)}\n`);
  });
  server.listen(Number(local || 0), '127.0.0.1', () =>
    print(`Forwarding from 127.0.0.1:${server.address().port} -> 8080\n`),
  );
}

switch (verb) {
  case 'create':
  case 'replace':
    create();
    break;
  case 'get':
    get(...words);
    break;
  case 'patch':
    patch(...words);
    break;
  case 'logs':
    logs();
    break;
  case 'delete':
    rmSync(file(...words[0].split('/')), { force: true });
    break;
  case 'exec':
    spawn(words[2], words.slice(3), { stdio: ['ignore', 'inherit', 'ignore'], timeout: 60_000 });
    break;
  case 'port-forward':
    portForward();
    break;
  default:
    refuse(`unknown ${verb}`);
}
