/** The meaning of an order's status. */
export type StatusMeaning = 'sold' | 'cancelled';

/** The statuses that shops use for orders that went through, or are about to. */
const WENT_THROUGH = new Set(
  `accepted, active, approved, authorised, authorized, captured, closed, complete, completed, confirmed, created,
  delivered, dispatched, done, finished, fulfilled, invoiced, new, ok, open, ordered, packed, paid, pending, placed,
  processed, processing, received, settled, shipped, shipping, succeeded, success, successful, unfulfilled, unpaid,
  unshipped, awaiting collection, awaiting payment, awaiting shipment, in process, in progress, in transit, on hold,
  partially fulfilled, partially paid, partially refunded, partially shipped, pending payment, ready to ship,
  to receive, to ship,
  abgeschlossen, bezahlt, geliefert, in bearbeitung, neu, offen, versandt, versendet, zahlung ausstehend,
  en attente, en cours, expédiée, livrée, payée, terminée,
  completado, procesando, pendiente, enviado, entregado, pagado,
  completato, in attesa, in lavorazione, consegnato, pagato, spedito,
  完了, 発送済み, 支払い済み`.split(/,\s+/),
);
/** Matches the statuses of orders that did not go through, in the languages that shops export in. */
const CAME_TO_NOTHING =
  /cancel|refund|void|return|fail|declin|reject|expire|abandon|unavailable|draft|trash|annul|\banul|rembours|stornier|erstattet|devuel|devolv|reembols|rimbors|geannuleerd|batal|キャンセル|取消|返金/i;
/**
 * Matches the text after the dash in an order status such as `Shipped - Returned to Seller`, if it undoes the sale.
 * `Shipped - Return window open` and `Shipped - Partially refunded` do not match.
 */
const UNDONE_LATER = / [-–] *(?:cancel+ed|refunded|returned|returning|rejected)\b/i;
const DENIED = /^(?:not|no|non) (?:cancel+ed|cancel+ation|refund(?:ed)?|return(?:ed)?)$/;

/**
 * Classifies a status: `Shipped - Delivered to Buyer` is shipped, `Shipped - Returned to Seller` returned, and
 * `wc-completed` completed.
 * @param own the user's meanings of some words, keyed by `normalizeStatus`
 * @returns undefined for a word that is not known.
 */
export function readStatus(status: string, own?: ReadonlyMap<string, StatusMeaning>): StatusMeaning | undefined {
  const word = normalizeStatus(status.replace(/^wc-/i, '').replace(/ [-–].*$/, ''));
  const said = own?.get(normalizeStatus(status)) ?? own?.get(word);
  if (said !== undefined) return said;
  if (!WENT_THROUGH.has(word) && !DENIED.test(word)) return CAME_TO_NOTHING.test(status) ? 'cancelled' : undefined;
  return UNDONE_LATER.test(status) ? 'cancelled' : 'sold';
}

export function normalizeStatus(status: string): string {
  return status
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll(/[\s_.-]+/g, ' ')
    .trim();
}

/** Whether a cell says yes, in a column such as `Cancelled at` or `Refunded`. */
export function saysYes(text: string): boolean {
  return !/^(?:no?|false|nein|non|\D*0[0.,]*\D*|)$/i.test(text);
}
