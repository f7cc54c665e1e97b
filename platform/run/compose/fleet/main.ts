import { readFileSync } from 'node:fs';
import { loadNamedService, loadSystem } from '@tradewind/core/systems/load.ts';
import type { Manifest } from '@tradewind/core/systems/runtime/manifest.ts';
import { readTracingSettings } from '@tradewind/host/tracing/settings.ts';
import { locate } from '../../loader/faults/describe-fault.ts';
import { loadOrExit } from '../../loader/faults/load-or-exit.ts';
import { sendSpansToParent } from './span-channel.ts';

// The entry point of a service's child process: `main.ts NAME manifest|service|system|stand-in FILE`. It loads only what it
// runs.
const [, , name = '', kind, file = ''] = process.argv;
// The OpenTelemetry SDK is loaded only if tracing is turned on.
const tracing = readTracingSettings(process.env);
const options = { collect: sendSpansToParent(), onlyFailures: !tracing.exports && !tracing.samples };

if (kind === 'manifest') {
  const { runGateway } = await import('@tradewind/gateway/run.ts');
  await runGateway(JSON.parse(readFileSync(file, 'utf8')) as Manifest, process.env, options);
} else {
  const { runDeclared } = await import('@tradewind/host/run-declared.ts');
  const declared = await loadOrExit(name, () => (kind === 'stand-in' ? loadStandIn() : loadNamedService(file, name)));
  await runDeclared(declared, process.env, { ...options, locate });
}

async function loadStandIn() {
  const { addStandIns } = await import('../../loader/stand-ins/add.ts');
  const found = (await addStandIns(await loadSystem(file))).services.find((each) => each.name === name);
  if (!found) throw new Error(`${file} has no external service ${name} any more`);
  return found;
}
