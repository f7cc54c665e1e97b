import { InvalidArgumentError, Option, UserError } from '@tradewind/cli/index.ts';
import { DEFAULT_CURRENCY } from '@tradewind/contracts/shown-money.ts';
import { formatMoney } from '@tradewind/messages/format-money.ts';
import { MAX_AMOUNT, type Money } from '@tradewind/messages/money.ts';
import { parseMoney } from '@tradewind/messages/parse-money.ts';

export function currencyOption(): Option {
  return new Option('--currency <code>', 'ISO 4217 code').argParser(parseCurrency).default(DEFAULT_CURRENCY);
}

export function parseCurrency(text: string): string {
  if (!/^[A-Z]{3}$/.test(text)) throw new InvalidArgumentError('Write an ISO 4217 code, such as EUR.');
  return text;
}

/**
 * Parses an amount from the command line.
 * @throws UserError when the text is not an amount in that currency.
 */
export function parseAmount(text: string, currency: string): Money {
  const money = parseMoney(text, currency);
  if (money) return money;
  const [example, largest] = [1_250, MAX_AMOUNT].map((amount) => formatMoney({ amount, currency }));
  throw new UserError(
    `${JSON.stringify(text)} is not an amount in ${currency}; write it as ${example?.slice(4)}, up to ${largest}`,
  );
}
