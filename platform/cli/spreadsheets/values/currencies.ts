/** The currencies that each symbol can stand for. The first is assumed if nothing else decides. */
const SYMBOLS: Record<string, string[]> = {
  $: ['USD', 'CAD', 'AUD', 'NZD', 'SGD', 'HKD', 'MXN', 'TWD', 'ARS', 'CLP', 'COP'],
  R$: ['BRL'],
  '€': ['EUR'],
  '£': ['GBP'],
  '¥': ['JPY', 'CNY'],
  '₹': ['INR'],
  '₩': ['KRW'],
  '₺': ['TRY'],
  '₫': ['VND'],
  '฿': ['THB'],
  '₱': ['PHP'],
  '₽': ['RUB'],
  '₴': ['UAH'],
  '₪': ['ILS'],
  zł: ['PLN'],
  Kč: ['CZK'],
  Ft: ['HUF'],
  lei: ['RON'],
  Rs: ['INR', 'PKR', 'LKR', 'NPR', 'MUR'],
  kr: ['SEK', 'NOK', 'DKK', 'ISK'],
  Rp: ['IDR'],
  RM: ['MYR'],
};

const SIGN = /R\$|([A-Z]{1,2}) ?\$|[$€£¥₹₩₺₫฿₱₽₴₪]|zł|Kč|\b(?:kr|Rp|RM|Rs|Ft|lei)\b\.?|(?<![A-Z])[A-Z]{3}(?![A-Z])/u;

const CODES = new Set(Intl.supportedValuesOf('currency'));

/** Returns the currency that a text names: by its code, or by its sign. */
export function readCurrency(text: string): string | undefined {
  const code = text.normalize('NFKC').trim().toUpperCase();
  return CODES.has(code) ? code : splitCurrency(text).currencies[0];
}

/** Splits an amount such as `US $7.95` or `12,50 EUR` into its figures and the currencies that it can be in. */
export function splitCurrency(text: string): { figures: string; currencies: string[] } {
  const [sign, country = ''] = SIGN.exec(text) ?? [];
  if (sign === undefined || (/^[A-Z]{3}$/.test(sign) && !CODES.has(sign)))
    return { figures: text.trim(), currencies: [] };
  const symbol = country === '' ? sign.replace('.', '') : '$';
  const currencies = (SYMBOLS[symbol] ?? [sign]).filter((code) => code.startsWith(country));
  return { figures: text.replace(sign, '').trim(), currencies };
}

/** Returns the currencies that a column's name can mean by its last word: `Price (USD)`, `Preis in €`. */
export function currenciesOfHeading(name: string): string[] {
  return splitCurrency(name.split(/[\s_([]+/).at(-1) ?? '').currencies;
}
