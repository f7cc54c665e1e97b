import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { VirtualClock } from '../../../../test/harness/virtual-clock.ts';
import { get } from '../../http/route.ts';
import { aSale, sales, till, type Sale } from '../conformance/shop.ts';
import { ViewTestBed } from '../conformance/test-bed.ts';
import type { ViewStore } from '../store/port.ts';
import { SPELLED } from './entries.ts';
import { searchedSpellingsOf, spellingsOf } from './spellings.ts';
import { wordsOf } from './words.ts';

let clock: VirtualClock;
let bed: ViewTestBed;
beforeEach(() => void (bed = new ViewTestBed((clock = new VirtualClock()))));
afterEach(() => bed.stop());

const sell = (title: string, saleId = title.slice(0, 50)) => bed.emit('till', till.Sold, aSale(saleId, { title }));

async function start(wrap?: (store: ViewStore) => ViewStore) {
  const pod = await bed.start([get('/sales', sales)], wrap);
  const search = async (text: string) => {
    const { body } = await pod.get(`/sales?search=${encodeURIComponent(text)}`);
    return (body['items'] as Sale[] | undefined)?.map(({ title }) => title).sort() ?? body['code'];
  };
  return { pod, search };
}

test.each([
  ['Hebrew without its points', 'שלום', 'שָׁלוֹם עולם', 'שלם'],
  ['Hebrew with points that the row lacks', 'שָׁלוֹם', 'שלום', 'עולם'],
  ['Arabic without vowels and hamza', 'احمد', 'أَحْمَد', 'محمد'],
  ['a stretched Arabic word', 'كتاب', 'كتـــاب', 'كتب'],
  ['Persian from an Arabic keyboard', 'علي', 'علی', 'علم'],
  ['a Persian word without its non-joiner', 'میخواهم', 'می\u200cخواهم', 'خواهم'],
  ['Arabic digits', '2027', '٢٠٢٧', '٢٠٢٨'],
  ['a word with a soft hyphen', 'donaudampf', 'Donau\u00addampfer', 'Donau'],
  ['Hindi without the nukta, and by its vowel sign', 'जरा', 'ज़रा', 'जीरा'],
  ['a Thai word inside of a sentence, by its tone mark', 'ข้าว', 'ฉันชอบกินข้าวผัด', 'ฉันชอบดูข่าว'],
  ['Thai beyond the 40th character', 'ทะเล', `${'ฉันชอบกินข้าวผัด'.repeat(5)}ริมทะเล`, 'ทะนง'],
  ['a Latin word inside of Thai', 'iphone', 'ขายiPhoneราคาถูก', 'myiphone'],
  ['Lao', 'ລາວ', 'ພາສາລາວ', 'ພາສາ'],
  ['Khmer', 'ខ្មែរ', 'ភាសាខ្មែរ', 'ភាសា'],
  ['Burmese', 'စာ', 'မြန်မာစာ', 'မြန်မာ'],
  ['Japanese by its voicing mark', 'ガス', 'ガス会社', 'カス'],
  ['a Chinese title of 14 characters', '中华人民共和国道路交通安全法', '中华人民共和国道路交通安全法', '中华人民'],
  ['an emoji', '🎉', 'Party 🎉', 'Party 🎂'],
  ['an emoji with a variant selector', '❤️', 'I ❤ it', 'Sun ☀️'],
  ['a currency sign', '€', '5 €', '5 $'],
  ['a word, whatever symbols stand beside it', 'party 🎉', 'Party', 'Tax 🎉'],
])('a search finds %s', async (_, text, title, other) => {
  await sell(title, 'a');
  await sell(other, 'b');
  expect(await (await start()).search(text)).toEqual([title]);
});

test('a blank search finds all rows, and one for a lone accent finds none', async () => {
  await sell('Aida');
  const { search } = await start();
  expect([await search(' '), await search('´')]).toEqual([['Aida'], []]);
});

test('long texts are committed a few rows at a time, so that no commit outlasts its timeout', async () => {
  const title = Array.from({ length: 500 }, (_, n) => `w${n}`).join(' ');
  for (let n = 0; n < 50; n += 1) await sell(title, `s${n}`);
  const sizes: number[] = [];
  const { search } = await start((store) => ({
    ...store,
    commit: (to, changes) => (sizes.push(changes.rows.length), store.commit(to, changes)),
  }));
  expect([await search('w499'), sizes.filter(Boolean)]).toEqual([Array(50).fill(title), [25, 25]]);
});

test('a search finds each row that its plain words find', async () => {
  const unit = fc.constantFrom(...'aé ß-שָׁל أَـىی٢ज़ाกข้ำーガ中\u200c\u00ad\ufe0f🎉');
  const begins = (terms: string[]) => (wanted: string) => terms.some((term) => term.startsWith(wanted));
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 60, size: 'max' }), fc.nat(60), (text, length) => {
      const [search, words] = [[...text].slice(0, length).join(''), wordsOf(text)];
      fc.pre(/[^\p{M}ـ]/u.test(wordsOf(search).join('')) && wordsOf(search).every(begins(words)));
      const isFound = begins([...words, ...spellingsOf(text, words)]);
      expect(searchedSpellingsOf(search).filter((each) => !isFound(each))).toEqual([]);
    }),
    { seed: 1, numRuns: 2_000 },
  );
});

describe('rows that release 0.4.0 has written', () => {
  /** Makes a process store what that release does: the plain words of a row, and no note of further terms. */
  const asFormerRelease = (store: ViewStore): ViewStore => ({
    ...store,
    commit(to, changes) {
      const rows = changes.rows.map((each) => {
        const words = wordsOf((JSON.parse(each.after ?? '{}') as Partial<Sale>).title ?? '');
        const isKnown = (term: string) => term !== SPELLED && (term[0] !== '\x03' || words.includes(term.slice(1)));
        return { ...each, terms: each.terms.filter(isKnown) };
      });
      return store.commit(to, { ...changes, rows });
    },
    saveCatalogue: (of, { notes, ...others }, revision) =>
      store.saveCatalogue(of, { ...others, notes: { ...(notes as object), spelled: undefined } }, revision),
    findWithout: async () => ({ rows: [], last: undefined }),
  });

  test('are found as before until they have their further terms, which they get by themselves', async () => {
    for (const title of ['שָׁלוֹם', 'שלום 🎉']) await sell(title);
    await (await start(asFormerRelease)).pod.stop();
    const { search } = await start((store) => ({
      ...store,
      findWithout: (...page) => clock.sleep(10_000).then(() => store.findWithout(...page)),
    }));
    expect([await search('שָׁלוֹם'), await search('🎉')]).toEqual([['שָׁלוֹם'], 'view-rebuilding']);
    await clock.sleep(11_000);
    expect([await search('שָׁלוֹם'), await search('🎉')]).toEqual([['שָׁלוֹם', 'שלום 🎉'], ['שלום 🎉']]);
  });

  test('are not searched for again by each start', async () => {
    const first = await start();
    await clock.sleep(100_000);
    await first.pod.stop();
    let walks = 0;
    await start((store) => ({ ...store, findWithout: (...page) => ((walks += 1), store.findWithout(...page)) }));
    await clock.sleep(30_000);
    expect(walks).toBe(0);
  });
});
