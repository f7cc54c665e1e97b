import MiniSearch from 'minisearch';
import { stemmer } from 'stemmer';

const MOST_PAGES = 6;
const SECTIONS_A_PAGE = 2;
const LONGEST_LINE = 300;
/** A page's further sections count for this much of what they would alone. */
const FURTHER_SECTIONS = 0.3;
/** A section that has the query letter for letter, such as an error code, counts this many times. */
const LITERAL_FACTOR = 3;
const STOP_WORDS = new Set(
  'a an and are as at be by can do does for from how i if in is it me my of on or should that the this to what when where which why with'.split(
    ' ',
  ),
);

export interface Page {
  path: string;
  text: string;
  /** The questions that the manual's first page lists for this page. */
  answers: string;
}

interface Section {
  id: number;
  page: string;
  /** The title of the page, and the questions that it answers. */
  topic: string;
  heading: string;
  text: string;
}

interface Hit {
  section: Section;
  score: number;
}

/** Ranks the sections of the manual by a question or some words. @returns the best pages first, each with its best sections */
export function searchPages(pages: Page[], query: string): string {
  const sections = pages.flatMap(toSections).map((section, id) => ({ ...section, id }));
  const index = new MiniSearch<Section>({ fields: ['topic', 'heading', 'text'], processTerm: toTerm });
  index.addAll(sections);
  const literal = query.trim().toLowerCase();
  const hits = index.search(query, { boost: { heading: 2 } }).map(({ id, score }): Hit => {
    const section = sections[id as number] as Section;
    return { section, score: section.text.toLowerCase().includes(literal) ? LITERAL_FACTOR * score : score };
  });
  if (hits.length === 0) return 'The manual has none of these words. README.md lists its pages.';
  const byPage = Map.groupBy(
    hits.toSorted((a, b) => b.score - a.score),
    ({ section }) => section.page,
  );
  const best = [...byPage.values()].map((ofPage) => ofPage.slice(0, SECTIONS_A_PAGE));
  return best
    .toSorted((a, b) => scoreOf(b) - scoreOf(a))
    .slice(0, MOST_PAGES)
    .flat()
    .map(({ section }) => `${section.page}: ${section.heading}: ${findBestLine(section, query)}`)
    .join('\n');
}

function toSections({ path, text, answers }: Page): Omit<Section, 'id'>[] {
  const topic = `${/^# (.*)/.exec(text)?.[1] ?? ''} ${answers}`;
  return text.split(/^(?=##+ )/m).map((part) => {
    const [heading = '', ...lines] = part.split('\n');
    return { page: path, topic, heading: heading.replace(/^#+ /, ''), text: lines.join('\n') };
  });
}

function toTerm(word: string): string | undefined {
  return STOP_WORDS.has(word.toLowerCase()) ? undefined : stemmer(word);
}

function scoreOf([first, ...others]: Hit[]): number {
  return others.reduce((sum, { score }) => sum + FURTHER_SECTIONS * score, first?.score ?? 0);
}

/** Returns the line of a section that has the most terms of the query. */
function findBestLine({ text }: Section, query: string): string {
  const termsOf = (words: string) => new Set(words.split(/[^\p{L}\p{N}]+/u).flatMap((word) => toTerm(word) || []));
  const wanted = termsOf(query);
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const ranked = lines.map((line) => ({ line, shared: termsOf(line).intersection(wanted).size }));
  return ranked.toSorted((a, b) => b.shared - a.shared)[0]?.line.slice(0, LONGEST_LINE) ?? '';
}
