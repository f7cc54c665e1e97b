import type { Column } from './fields.ts';

/** The kind of data that a column may hold. `kind` tells sales from fees and payouts. */
export type Role = Column | 'kind';

/**
 * Patterns that guess a column's role from its normalised name, in the languages that shops export in. The first match
 * counts.
 */
const PATTERNS: [Role, RegExp][] = [
  // The id or code of a discount is excluded, since it is not an amount.
  [
    'discount',
    /^(?!.*(?:(?<!pa)id|code|key|number)s?$).*(?:discount|rabat|nachlass|remise|descuento|desconto|sconto|korting|diskon|割引|値引|折扣)/,
  ],
  ['discount', /(?:coupon|promo|promotion|rebate)(?:amount|value)$|^rebate$/],
  ['status', /status|statut|orderstate|^stato.|^estado.|situac|^etat|^stan(?:zamowienia)?$|状況|状態|状态/],
  ['cancelledAt', /cancel|refund|returned|voided|storn|annul/],
  ['currency', /currenc|^(?:cur|curr|ccy)$|wahrung|devise|moneda|moeda|valuta|matauang|通貨|币/],
  ['kind', /^(?:transaction|event|record|entry|row|line|lineitem)?(?:type|typ|kind)$/],
  ['placedAt', /date|datum|fecha|^data|created|timestamp|waktu|tanggal|日付|日時|日期/],
  ['variant', /variant|variation|variasi|^size$/],
  ['quantity', /quanti|qty|^units(?:sold)?$|menge|anzahl|cantidad|aantal|^jumlah$|数量|個数/],
  [
    'lineTotal',
    /^(?:line|item|row|net|sales?|product|ext|extended)*(?:(?:sub)?total|amount|sum|sales|revenue)(?:price|amount|sales|value|harga.*)?$|^ext(?:ended)?price$|^(?:gesamt|betrag|summe|importe|montant|totale|totaal)(?:preis|betrag)?$|金額$|金额$/,
  ],
  ['unitPrice', /price|^(?:unit|item)cost$|^rate$|preis|prix|precio|prezzo|preco|prijs|harga|単価|单价/],
  [
    'customerId',
    /^(?:customer|cust|buyer|client|user|member|billing|billto)(?:full|user)?(?:name|id|no|number|code|key|email)?$|^email|kundenname|kaufer|pembeli|pelanggan/,
  ],
  [
    'orderId',
    /(?:order|invoice|receipt|transaction|sale|ticket|bill)(?:id|no|nr|num|number|key|ref|reference|code)?$|^id$|beleg|pesanan/,
  ],
  ['productId', /sku|(?:product|item|article|stock)(?:id|no|number|code|key|name|title)?$|description|produk|品名/],
];

/** Guesses what a column holds from its name. A guess is proposed to the user, and never acted on. */
export function likelyRole(name: string): Role | undefined {
  const normalized = normalizeName(name);
  return PATTERNS.find(([, pattern]) => pattern.test(normalized))?.[0];
}

/** Normalises a column name, so that `Order ID`, `order_id` and `orderId` are equal, with or without accents. */
export function normalizeName(name: string): string {
  return name
    .toLowerCase()
    .normalize('NFD')
    .replaceAll(/[^\p{L}\p{N}]/gu, '');
}
