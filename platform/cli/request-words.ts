import { readFileSync } from 'node:fs';
import { withQuery } from '@tradewind/chassis/http/query-string.ts';
import type { ClientRequest } from '@tradewind/client/client.ts';
import { parseExactJson } from '@tradewind/messages/large-integers.ts';
import { errorReason } from '@tradewind/run/os/error-text.ts';
import { firstLine, UserError } from './terminal.ts';

const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];

/**
 * Parses the arguments of `tradewind call` into an HTTP request.
 * @throws UserError
 */
export function toRequest(verb: string, target: string, data: string[]): ClientRequest {
  const method = verb.toUpperCase();
  if (!METHODS.includes(method))
    throw new UserError(`${JSON.stringify(verb)} is not a method: write ${METHODS.join(', ')}`);
  const path = toPath(target);
  const [first = ''] = data;
  if (/^\s*[{[@]/.test(first)) return { method, path, body: toWholeBody(method, data) };
  const fields = data.map(toField);
  if (method !== 'GET' && method !== 'DELETE') return { method, path, ...(first && { body: toBody(fields) }) };
  return { method, path: withQuery(path, fields) };
}

function toWholeBody(method: string, [word = '', ...more]: string[]): unknown {
  if (more.length > 0) throw new UserError('a whole body is one word, without further fields: put it in quotes');
  if (method === 'GET') throw new UserError('a GET has no body: write its query as NAME=TEXT');
  return parseJson(word.startsWith('@') ? readBody(word.slice(1)) : word, 'the body');
}

function toPath(target: string): string {
  if (!target.startsWith('/'))
    throw new UserError(`${JSON.stringify(target)} is not a path: a path begins with a slash`);
  const [parameter] = /(?<=^[^?]*)\{[\w-]+\+?\}/.exec(target) ?? [];
  if (parameter) throw new UserError(`put a value in the place of ${parameter}`);
  return target.toWellFormed().replaceAll(/[^!-~]|[#\\]/gu, encodeURIComponent);
}

function toField(word: string): [name: string, value: unknown] {
  const [, name, isJson, value = ''] = /^([^=]+?)(:?)=(.*)$/s.exec(word) ?? [];
  if (name === undefined) throw new UserError(`${JSON.stringify(word)} is not a field: write NAME=TEXT or NAME:=JSON`);
  return [name, isJson ? parseJson(value, `the value of ${name}`) : value];
}

function toBody(fields: [string, unknown][]): object {
  const repeated = fields.find(([name], index) => fields.findIndex(([other]) => other === name) < index);
  if (repeated) throw new UserError(`${repeated[0]} is given twice; a list is written as ${repeated[0]}:='[…]'`);
  return Object.fromEntries(fields);
}

function readBody(file: string): string {
  try {
    return readFileSync(file, 'utf8').replace(/^\uFEFF/, '');
  } catch (error) {
    throw new UserError(`${file} cannot be read: ${errorReason(error)}`);
  }
}

function parseJson(text: string, what: string): unknown {
  try {
    return parseExactJson(text);
  } catch (error) {
    throw new UserError(`${what} is not JSON: ${firstLine(error)}`);
  }
}
