import type { Fields } from '../columns/fields.ts';
import { problem, type Problem } from '../problem.ts';
import { readNumber } from '../values/numbers.ts';
import { resolve } from '../values/readings.ts';
import type { Forms } from './parse-row.ts';

/** What becomes of rows that are no plain sale: left out, or placed as an order that ends cancelled. */
export interface Choices {
  cancelled?: UndoneChoice | undefined;
  returns?: UndoneChoice | undefined;
  guests?: 'replay' | 'skip' | undefined;
}
export type UndoneChoice = 'skip' | 'replay';

/** `undone`: it is placed, and the order cancelled. `omitted`: it is left out, and where nobody has chosen that, told. */
export type Verdict = { is: 'sold' | 'undone' } | { is: 'omitted'; told?: Problem } | { is: 'wrong'; told: Problem };

/** What shops call orders that went through, or are about to. */
const WENT_THROUGH = new Set(
  `accepted active approved authorised authorized captured closed complete completed confirmed created delivered dispatched done
  finished fulfilled invoiced new ok open ordered packed paid pending placed processed processing received settled shipped shipping
  succeeded success successful unfulfilled unpaid unshipped`
    .split(/\s+/)
    .concat(
      'awaiting collection',
      'awaiting payment',
      'awaiting shipment',
      'in transit',
      'on hold',
      'partially fulfilled',
      'partially paid',
      'partially refunded',
      'partially shipped',
      'pending payment',
      'ready to ship',
      'to receive',
      'to ship',
      ...[
        'abgeschlossen',
        'bezahlt',
        'geliefert',
        'in bearbeitung',
        'neu',
        'offen',
        'versandt',
        'versendet',
        'zahlung ausstehend',
      ],
      ...[
        'en attente',
        'en cours',
        'expédiée',
        'livrée',
        'payée',
        'terminée',
        'completado',
        'procesando',
        'pendiente',
        'enviado',
        'entregado',
        'pagado',
      ],
      ...[
        'completato',
        'in attesa',
        'in lavorazione',
        'consegnato',
        'pagato',
        'spedito',
        '完了',
        '発送済み',
        '支払い済み',
      ],
    ),
);
/** In the languages that shops export in. */
const CAME_TO_NOTHING =
  /cancel|refund|void|return|fail|declin|reject|expire|abandon|unavailable|draft|trash|annul|rembours|stornier|erstattet|devuel|devolv|reembols|rimbors|geannuleerd|キャンセル|取消|返金/i;

/** In a column that says whether it was cancelled. */
const NO = /^(?:no?|false|0|nein|non)$/i;

/** With a minus before or behind it, or in parentheses. */
const NEGATIVE = /^[-−(]|-$/;

/** Judges a row by its status and the sign of its quantity. Blank fields say nothing. */
export function judgeRow(fields: Fields, choices: Choices, { decimal }: Forms): Verdict {
  const { quantity, customerId } = fields;
  const status = judgeStatus(fields, choices);
  if (status) return status;
  if (NEGATIVE.test(quantity) && (resolve(readNumber(quantity, 0), decimal) ?? 0) < 0)
    return undo(
      choices.returns,
      problem('quantity {} is a return; --returns replay places it, --returns skip leaves it out', quantity),
    );
  return customerId === '' && choices.guests === 'skip' ? { is: 'omitted' } : { is: 'sold' };
}

/** @returns undefined where the order went through. */
function judgeStatus({ status, cancelledAt }: Fields, { cancelled }: Choices): Verdict | undefined {
  const cure = '--cancelled replay places it, --cancelled skip leaves it out';
  if (cancelledAt !== '' && !NO.test(cancelledAt))
    return undo(cancelled, problem(`the order was cancelled: {}; ${cure}`, cancelledAt));
  const others = status.split('\n').filter((each) => each !== '' && !wentThrough(each));
  const against = others.find((each) => CAME_TO_NOTHING.test(each));
  if (against !== undefined) return undo(cancelled, problem(`the order is {}; ${cure}`, against));
  const [unknown] = others;
  if (unknown === undefined) return undefined;
  const told = problem('status {} does not say whether the order went through; --column status= reads none', unknown);
  return { is: 'wrong', told };
}

function undo(choice: UndoneChoice | undefined, told: Problem): Verdict {
  if (choice === 'replay') return { is: 'undone' };
  return choice === 'skip' ? { is: 'omitted' } : { is: 'omitted', told };
}

/** `Shipped - Delivered to Buyer` is shipped, and `wc-completed` completed. */
function wentThrough(status: string): boolean {
  const plain = status
    .normalize('NFKC')
    .toLowerCase()
    .replace(/^wc-/, '')
    .replace(/ [-–].*$/, '');
  return WENT_THROUGH.has(plain.replaceAll(/[\s_.-]+/g, ' ').trim());
}
