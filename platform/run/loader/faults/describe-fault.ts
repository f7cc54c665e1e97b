import { stripVTControlCharacters } from 'node:util';
import { errorMessage, isErrorLike } from '@tradewind/chassis/error-message.ts';
import { isRefusalList, Refusals, toRefusalList } from '@tradewind/messages/refusals.ts';
import { cureOf } from './cure.ts';
import { findLocation, findPossibleLocations, findSyntaxError } from './find-location.ts';

const MAX_PLACES = 3;
const MAX_JSON_LENGTH = 300;

/** An error whose message is the description of its cause. */
export class DescribedFault extends Error {
  constructor(cause: unknown) {
    super(describeFault(cause), { cause });
  }
}

/** Describes what was thrown in one line, prefixed with the user's file and line if they are known. `Refusals` get a list. */
export function describeFault(error: unknown): string {
  if (error instanceof DescribedFault) return error.message;
  if (error instanceof Refusals) return describeRefusals(error);
  return describeAt(findLocation(error) ?? (error instanceof SyntaxError ? findSyntaxError() : undefined), error);
}

/** Sorts refusals by file and line. A part may be checked several times, and services share variables, so repeats are left out. */
function describeRefusals({ all }: Refusals): string {
  const isOfVariables = (each: Error) => isConfigInvalid(each) && !locate(each);
  const ofCode = all.filter((each) => !isOfVariables(each)).map(describeFault);
  const ofVariables = all.filter(isOfVariables).flatMap(({ message }) => message.split('\n'));
  const lines = [...new Set([...ofCode.sort(new Intl.Collator('en', { numeric: true }).compare), ...ofVariables])];
  return lines.length === 1 ? lines.join() : toRefusalList(lines);
}

/** Formats an error as its location, its first line and its cure, with paths relative to the current folder. */
export function describeAt(place: string | undefined, error: unknown): string {
  const line = summarise(error);
  const located = place ? `${place}: ${line.replace(/ imported from \S.*$/, '')}` : line;
  const advice = cureOf(error) ?? (place ? undefined : explainMissingPlace(error));
  return shortenPaths(stripVTControlCharacters(advice ? `${located}; ${advice}` : located));
}

/** Returns the user's file and line of an error, relative to the current folder. */
export function locate(error: unknown): string | undefined {
  const place = findLocation(error);
  return place && shortenPaths(place);
}

/** Makes the paths in a text relative to the current folder. */
export function shortenPaths(text: string): string {
  const folder = RegExp.escape(process.cwd());
  return text.replaceAll('file://', '').replaceAll(new RegExp(`(?<=^|[ '"])${folder}/`, 'g'), '');
}

function summarise(error: unknown): string {
  const message = errorMessage(error).trim();
  if (!isErrorLike(error)) return `throws ${message.split('\n')[0]}`;
  // All wrong variables are named at once, since each attempt may cost a deployment.
  if (isConfigInvalid(error)) return message.replaceAll('\n', '; ');
  if (isRefusalList(message)) return message;
  // The message of a ZodError is indented JSON, whose first line says nothing.
  if (/^[[{]\n/.test(message)) return message.replaceAll(/\s+/g, ' ').slice(0, MAX_JSON_LENGTH);
  return message.split('\n')[0] || error.name;
}

function explainMissingPlace(error: unknown): string | undefined {
  const places = findPossibleLocations(error);
  if (!places) return undefined;
  const perhaps = places.length > 0 ? `; perhaps it comes from ${places.slice(0, MAX_PLACES).join(' or ')}` : '';
  return `that is not an Error, and so has no stack${perhaps}`;
}

/** The module that defines this error loads zod, which `--help` must do without. */
function isConfigInvalid(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'config-invalid';
}
