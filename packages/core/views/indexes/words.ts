/** Words are told apart by this many characters, so that each fits into an entry of a PostgreSQL index. */
export const WORD_LENGTH = 40;

/** The letters that Unicode does not take apart into a plain letter and an accent. */
const PLAIN_LETTERS: Record<string, string> = { ß: 'ss', ς: 'σ', ø: 'o', ł: 'l', đ: 'd', ı: 'i', æ: 'ae', œ: 'oe' };
const SPECIAL_LETTER = new RegExp(`[${Object.keys(PLAIN_LETTERS).join('')}]`, 'g');
/** Chinese and Japanese have no spaces, so each of their characters counts as a word. */
const CHARACTER_AS_WORD = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]\p{M}*/gu;

/** Returns a text in lower case and without accents. */
export function toPlainText(text: string): string {
  return text
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[\u0300-\u036f]/g, '')
    .replace(SPECIAL_LETTER, (letter) => PLAIN_LETTERS[letter] ?? letter);
}

/** Returns the different words of a text, in lower case and without accents. */
export function wordsOf(text: string): string[] {
  return [...new Set(wholeWordsOf(text).map((word) => beginningOf(word, WORD_LENGTH)))];
}

/** Returns all words of a text at their full length, in lower case and without accents. */
export function wholeWordsOf(text: string): string[] {
  const spaced = toPlainText(text).replace(CHARACTER_AS_WORD, ' $& ');
  return spaced.match(/[\p{L}\p{N}\p{M}]+/gu) ?? [];
}

/** Whether a word is a single Chinese or Japanese character. */
export function isCharacter(word: string): boolean {
  return word.search(CHARACTER_AS_WORD) === 0;
}

/** Returns the first characters of a text, without cutting a surrogate pair. */
export function beginningOf(text: string, characters: number): string {
  return text.length <= characters ? text : [...text.slice(0, 2 * characters)].slice(0, characters).join('');
}
