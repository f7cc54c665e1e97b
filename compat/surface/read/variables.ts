import { existsSync } from 'node:fs';
import { codeSpans, readTableRows } from '../markdown-tables.ts';
import type { Fact, Facts, Part } from '../surface.ts';
import type { Tree } from '../tree/tree.ts';
import { findVariableReads } from './variable-reads.ts';
import { readReference } from './generate-documents.ts';

const NO_PROGRAMS =
  /^(bench|compat|docs)\/|^test\/(?!jest\/)|\.(test|contract|conformance)\.ts$|\/(contract|conformance|test)\//;
const NO_MANUALS = /^(compat\/|CHANGELOG\.md|docs\/(reference\/)?compatibility\.md)/;
const PRINT_OPERATOR_SCHEMA = `
  const [{ config }, { z }] = await Promise.all([import('./operator/config.ts'), import('zod')]);
  console.log(JSON.stringify(z.toJSONSchema(config, { io: 'input', unrepresentable: 'any' })));`;

/**
 * Reads the variables of each service and of the operator by their schemas, and those of other programs by the source.
 */
export async function readVariables(tree: Tree): Promise<Part> {
  const ofServices = describeServiceVariables(readReference(tree, 'configuration.md'));
  const ofOperator = existsSync(tree.path('operator')) ? await readOperatorVariables(tree) : {};
  return { facts: { ...ofServices, ...ofOperator, ...readProgramVariables(tree, ofServices) } };
}

/** Describes the variables of docs/reference/configuration.md, for each service that reads them. */
function describeServiceVariables(page: string): Facts {
  const services = [...page.matchAll(/^### (\S+)$/gm)].map(([, name = '']) => name);
  const facts: Facts = Object.fromEntries(services.map((service) => [service, {}]));
  for (const { heading, introduction, cells } of readTableRows(page)) {
    const [variable] = codeSpans(cells.Variable);
    const named = services.includes(heading)
      ? [heading]
      : /^(?:Of|These variables are read by|In the example shop:) (.+)\.$/m.exec(introduction)?.[1]?.split(', ');
    if (variable === undefined) continue;
    for (const service of named ?? services) facts[`${service} ${variable}`] = describeValue(service, cells.Default);
  }
  return facts;
}

function describeValue(service: string, cell = ''): Fact {
  const [fallback, choices] = cell.split('one of');
  return {
    default: codeSpans(fallback)[0],
    ...(choices && { choices: codeSpans(choices) }),
    ...(cell.includes('must be given') && { requiredBy: service }),
  };
}

async function readOperatorVariables(tree: Tree): Promise<Facts> {
  const { properties, required = [] } = JSON.parse(
    await tree.run(tree.node, '--input-type=module', '--eval', PRINT_OPERATOR_SCHEMA),
  ) as { properties: Record<string, { default?: string | number; enum?: string[] }>; required?: string[] };
  const facts: Facts = { operator: {} };
  for (const [variable, { default: fallback, enum: choices }] of Object.entries(properties))
    facts[`operator ${variable}`] = {
      default: fallback?.toString(),
      choices,
      ...(required.includes(variable) && fallback === undefined && { requiredBy: 'operator' }),
    };
  return facts;
}

/**
 * Reads the variables of the programs that have no schema, such as the command line. A variable counts if a manual
 * names it.
 */
function readProgramVariables(tree: Tree, ofServices: Facts): Facts {
  const manuals = ['Makefile', ...tree.find('**/*.md').filter((file) => !NO_MANUALS.test(file))];
  const documented = new Set(manuals.flatMap((file) => tree.read(file).match(/\b[A-Z][A-Z0-9_]+\b/g) ?? []));
  const sources = [
    ...tree.find('**/*.{ts,js}').filter((file) => !NO_PROGRAMS.test(file)),
    ...tree.find('compose.yaml'),
  ];
  const reads = sources.flatMap((file) => findVariableReads(tree.read(file)));
  // The services' variables are known from their schemas, however the source spells those.
  const known = Object.keys(ofServices).flatMap((subject) => subject.split(' ').slice(1));
  const facts: Facts = Object.fromEntries(known.map((name) => [`$${name}`, {}]));
  for (const [name, found] of Map.groupBy(reads, (read) => read.name)) {
    const defaults = [...new Set(found.flatMap((read) => read.fallback ?? []))].sort();
    if (documented.has(name)) facts[`$${name}`] = defaults.length > 0 ? { defaults } : {};
  }
  return facts;
}
