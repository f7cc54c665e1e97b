import { beginningOf, toPlainText, wholeWordsOf, WORD_LENGTH, wordsOf } from './words.ts';

// The characters are listed by their code points, and no dictionary is asked, so each Node.js gives the same terms.

/** The most terms that a row gets for its symbols, and for the words inside of runs without spaces. */
const [MAX_SYMBOLS, MAX_FURTHER] = [100, 2_000];

/**
 * The marks that writers may leave out. The vowel signs of Indic scripts, Thai tone marks and the voicing marks of
 * Japanese tell words apart, so they are not here.
 */
const OPTIONAL_MARKS = anyOf([
  // Hebrew vowel points and cantillation
  '\\u0591-\\u05c7',
  // Arabic vowels, hamza, Quranic signs, and the tatweel that stretches a word
  '\\u0610-\\u061a\\u0640\\u064b-\\u065f\\u0670\\u06d6-\\u06ed\\u08d3-\\u08ff',
  // Syriac vowels
  '\\u0711\\u0730-\\u074a',
  // The nukta of Devanagari, Bengali, Gurmukhi, Gujarati, Odia and Kannada, and Vedic accents
  '\\u093c\\u09bc\\u0a3c\\u0abc\\u0b3c\\u0cbc\\u0951-\\u0954',
  // Further accents of Latin and Cyrillic, and the frame of a keycap
  '\\u0483-\\u0489\\u1ab0-\\u1aff\\u1dc0-\\u1dff\\u20d0-\\u20ff\\ufe20-\\ufe2f',
  // Selectors of a glyph's variant
  '\\u180b-\\u180d\\ufe00-\\ufe0f\\u{e0100}-\\u{e01ef}',
]);

/** Letters of the Arabic script that differ by keyboard or by habit, each with the one that stands for it. */
const SAME_LETTERS: Record<string, string> = { ٱ: 'ا', ى: 'ي', ی: 'ي', ک: 'ك', ة: 'ه' };
const VARYING_LETTER = anyOf(Object.keys(SAME_LETTERS));

/** The zeros of the digits of Arabic, Persian, the Indic scripts, Thai, Lao, Tibetan, Burmese and Khmer. */
const ZEROS = [
  0x660, 0x6f0, 0x966, 0x9e6, 0xa66, 0xae6, 0xb66, 0xbe6, 0xc66, 0xce6, 0xd66, 0xe50, 0xed0, 0xf20, 0x1040, 0x17e0,
];
const DIGIT = anyOf(ZEROS.map((zero) => `${String.fromCharCode(zero)}-${String.fromCharCode(zero + 9)}`));

/** The soft hyphen, and the joiners and spaces without a width. They split a word where a reader sees no gap. */
const INVISIBLE = anyOf(['\\u00ad\\u200b-\\u200f\\u2060\\ufeff']);

/** Thai, Lao, Burmese, Khmer, the Tai scripts, Balinese, Javanese, Yi, and the long vowel of Japanese. */
const UNSPACED = anyOf([
  '\\u0e00-\\u0eff\\u1000-\\u109f\\u1780-\\u17ff\\u1950-\\u19df',
  '\\u1a20-\\u1aaf\\u1b00-\\u1b7f\\ua980-\\ua9df\\ua000-\\ua48f\\u30fc',
]).source;
/** In such a script, a word may begin at each letter, and so may a word of another script that follows. */
const INNER_BEGINNING = new RegExp(`(?!^|\\p{M})(?:(?=${UNSPACED})|(?<=${UNSPACED})(?=.))`, 'gu');

/** No word has this character, so a term that begins with it is a symbol's. */
const SYMBOL = '#';

/**
 * Returns the further terms under which a text is found. They only add to its `words`, so a search finds all that those
 * find, and a release that knows only those can use the same index.
 */
export function spellingsOf(text: string, words: string[]): string[] {
  const joined = text.split(/\s+/).filter((piece) => piece.search(INVISIBLE) > 0);
  const further = new Set(wordsOf(joined.join(' ').replace(INVISIBLE, '')).slice(0, MAX_FURTHER).map(withoutMarks));
  for (const word of new Set(wholeWordsOf(text.replace(INVISIBLE, '')).map(withoutMarks))) {
    for (const { index } of word.matchAll(INNER_BEGINNING))
      if (further.size < MAX_FURTHER) further.add(beginningOf(word.slice(index), WORD_LENGTH));
  }
  return [...words.map(withoutMarks), ...further, ...symbolsOf(text).slice(0, MAX_SYMBOLS)].filter(Boolean);
}

/** Returns the terms that a search looks for: its words, or if it has none, its symbols. A blank search has none. */
export function searchedSpellingsOf(search: string): string[] {
  const words = [...new Set(wordsOf(search).map(withoutMarks))].filter(Boolean);
  if (words.length > 0 || search.replace(INVISIBLE, '').trim() === '') return words;
  const symbols = symbolsOf(search);
  // A search for nothing but marks looks for a term that no row has.
  return symbols.length > 0 ? symbols : [SYMBOL + SYMBOL];
}

function withoutMarks(word: string): string {
  return word
    .replace(OPTIONAL_MARKS, '')
    .replace(VARYING_LETTER, (letter) => SAME_LETTERS[letter] ?? letter)
    .replace(DIGIT, (digit) =>
      String(digit.charCodeAt(0) - (ZEROS.findLast((zero) => zero <= digit.charCodeAt(0)) ?? 0)),
    );
}

/** Names each different symbol by its code point, since a store cannot keep NUL or half a surrogate pair. */
function symbolsOf(text: string): string[] {
  const symbols = new Set(toPlainText(text.replace(INVISIBLE, '')).match(/[^\p{L}\p{N}\p{M}\s]/gu));
  return [...symbols].map((symbol) => `${SYMBOL}${symbol.codePointAt(0)?.toString(16)};`);
}

function anyOf(ranges: string[]): RegExp {
  return new RegExp(`[${ranges.join('')}]`, 'gu');
}
