import { isDate } from 'node:util/types';
import { standardTypes } from '@tradewind/chassis/postgres/standard.ts';
import type pg from 'pg';

// The driver reads and writes a time without a zone in the zone of the process. This file makes that UTC.

const OID = { date: 1082, dates: 1182, timestamp: 1114, timestamps: 1115, timestamptz: 1184, texts: 1009 };

type Parser = (text: string) => unknown;
const parserOf = (oid: number): Parser => standardTypes.getTypeParser(oid);

const parseTimestamp: Parser = (text) => parserOf(OID.timestamptz)(text.replace(/\d(?=( BC)?$)/, '$&+00'));
const parseMidnight: Parser = (text) => parseTimestamp(text.replace(/\d(?=( BC)?$)/, '$& 00:00:00'));

function arrayOf(parse: Parser): Parser {
  const each = (item: unknown): unknown => (Array.isArray(item) ? item.map(each) : item && parse(String(item)));
  return (text) => each(parserOf(OID.texts)(text));
}

const PARSERS = new Map<number, Parser>([
  [OID.date, String],
  [OID.dates, arrayOf(parseMidnight)],
  [OID.timestamp, parseTimestamp],
  [OID.timestamps, arrayOf(parseTimestamp)],
]);

export const utcTypes: pg.CustomTypesConfig = { getTypeParser: (oid: number) => PARSERS.get(oid) ?? parserOf(oid) };

/** Replaces each `Date` in a parameter by the text that the driver would send from a process in UTC. */
export function withUtcDates(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withUtcDates);
  if (!isDate(value) || Number.isNaN(value.getTime())) return value;
  const year = value.getUTCFullYear();
  const afterYear = value.toISOString().slice(-'-01-01T00:00:00.000Z'.length, -1);
  return `${String(year < 1 ? 1 - year : year).padStart(4, '0')}${afterYear}+00:00${year < 1 ? ' BC' : ''}`;
}
