import { ZoneClock } from './zone-clock.ts';

/** The zones that people usually mean by an abbreviation. */
const LIKELY_ZONES: Record<string, string> = {
  AEDT: 'Australia/Sydney',
  AEST: 'Australia/Sydney or Australia/Brisbane',
  ART: 'America/Argentina/Buenos_Aires',
  AST: 'America/Halifax or Asia/Riyadh',
  BST: 'Europe/London',
  CDT: 'America/Chicago',
  CEST: 'Europe/Berlin',
  CST: 'America/Chicago or Asia/Shanghai',
  EDT: 'America/New_York',
  EST: 'America/New_York',
  IST: 'Asia/Kolkata, Europe/Dublin or Asia/Jerusalem',
  MDT: 'America/Denver',
  MST: 'America/Denver or America/Phoenix',
  NST: 'America/St_Johns',
  PDT: 'America/Los_Angeles',
  PST: 'America/Los_Angeles or Asia/Manila',
  SST: 'Pacific/Pago_Pago or Asia/Singapore',
};

/** Node.js takes these abbreviations for a zone on another continent than the one that people usually mean. */
const MISREAD = ['ART', 'AST', 'BST', 'NST', 'SST'];
/** These short names are IANA's own, and mean what people expect. */
const PLAIN = ['UTC', 'UCT', 'GMT', 'CET', 'EET', 'MET', 'WET', 'HST', 'PRC', 'ROC', 'ROK'];

/** Says why a schedule cannot have a zone; undefined if it can. */
export function findZoneFault(zone: string): string | undefined {
  const name = String(zone).toUpperCase();
  const advice = `use an IANA name, such as ${LIKELY_ZONES[name] ?? 'Europe/Berlin'}`;
  try {
    const { resolved } = new ZoneClock(zone);
    return MISREAD.includes(name) ? `that would be the time of ${resolved}, so ${advice}` : undefined;
  } catch {
    return advice;
  }
}

/** Says how a valid zone differs from what its name suggests; undefined if it does not. */
export function findZoneDoubt(zone: string): string | undefined {
  const name = zone.toUpperCase();
  const [, sign, hours] = /^ETC\/GMT([+-])([1-9]\d?)$/.exec(name) ?? [];
  if (sign)
    return `which is ${hours} h ${sign === '+' ? 'behind' : 'ahead of'} UTC all year: use the IANA name of a place`;
  if (!/^[A-Z]{3}$/.test(name) || PLAIN.includes(name)) return undefined;
  const { resolved } = new ZoneClock(zone);
  const meaning = ['EST', 'MST'].includes(name) ? 'has no summer time' : `is taken for ${resolved}`;
  return `which ${meaning}: use an IANA name, such as ${LIKELY_ZONES[name] ?? resolved}`;
}
