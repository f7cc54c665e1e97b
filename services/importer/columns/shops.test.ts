import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { openHistoryFile, type HistoryFileOptions } from '../history-file.ts';
import { readHistory } from '../read-history.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'tradewind-shops-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, lines: string[]): string {
  const file = path.join(folder, name);
  writeFileSync(file, `${lines.join('\n')}\n`);
  return file;
}

/** Reads the lines as a file, and returns each order on a line: id, customer, time, total, products. */
async function read(lines: string[], options?: HistoryFileOptions): Promise<string[]> {
  const history = await openHistoryFile(write('export.csv', lines), options);
  const reading = { forms: {}, usesTime: true, stop: new AbortController().signal };
  const found: string[] = [];
  for await (const { order, failures } of await readHistory(history, reading)) {
    found.push(...failures.map(({ line, reason }) => `line ${line}: ${reason}`));
    if (!order) continue;
    const { name, customer, placedAt, total, lines } = order;
    const products = lines.map(({ quantity, product, unitPrice }) => `${quantity} ${product.name} ${unitPrice.amount}`);
    const at = new Date(placedAt).toISOString().slice(0, 16);
    found.push([name, customer.name, at, `${total.currency} ${total.amount}`, ...products].join(' | '));
  }
  await history.close();
  return found;
}

test.each<[string, string[], string[]]>([
  [
    'shopify',
    [
      'Name,Email,Financial Status,Paid at,Fulfillment Status,Currency,Subtotal,Total,Created at,Lineitem quantity,Lineitem name,Lineitem price,Lineitem sku,Billing Name,Cancelled at,Id',
      '#1002,ada@example.com,paid,2026-04-04 14:50:01 +0500,fulfilled,USD,28.00,28.00,2026-04-04 14:49:57 +0500,2,Brass lamp,12.50,LAMP-1,Ada,,501',
      '#1002,ada@example.com,,,,,,,2026-04-04 14:49:57 +0500,1,Mug,3.00,,,,',
      '#1001,,pending,,unfulfilled,USD,3.00,3.00,2026-04-03 09:00:00 +0500,1,Mug,3.00,,Bo,,500',
    ],
    [
      '#1001 | Bo | 2026-04-03T04:00 | USD 300 | 1 Mug 300',
      '#1002 | ada@example.com | 2026-04-04T09:49 | USD 2800 | 2 Brass lamp 1250 | 1 Mug 300',
    ],
  ],
  [
    'squarespace',
    [
      'Order ID,Email,Financial Status,Currency,Total,Created at,Lineitem quantity,Lineitem name,Lineitem price,Lineitem sku,Lineitem variant',
      '00042,bo@example.com,PAID,EUR,25.00,2026-05-01 10:00:00 +0200,2,Lamp,12.50,SQ1,Brass',
    ],
    ['00042 | bo@example.com | 2026-05-01T08:00 | EUR 2500 | 2 Lamp 1250'],
  ],
  [
    'woocommerce, by the plugin of AlgolPlus',
    [
      'Order Number,Order Status,Order Date,First Name (Billing),Email (Billing),Item #,SKU,Item Name,Quantity (- Refund),Item Cost,Order Total Amount',
      '731,Completed,2026-05-01 10:00,Ada,ada@example.com,1,L-1,Lamp,2,8.264463,19.99',
      '731,Completed,2026-05-01 10:00,Ada,ada@example.com,2,,Mug,1,3,19.99',
    ],
    ['731 | ada@example.com | 2026-05-01T10:00 | EUR 1952 | 2 Lamp 826 | 1 Mug 300'],
  ],
  [
    'woocommerce, by its own export with one row an item',
    [
      'order_id,order_number,date,status,order_currency,customer_id,billing_email,item_name,item_sku,item_quantity,item_subtotal,item_total',
      '9,731,2026-05-01 10:00:00,processing,GBP,4,ada@example.com,Lamp,L-1,2,30.00,25.00',
    ],
    ['731 | ada@example.com | 2026-05-01T10:00 | GBP 2500 | 2 Lamp 1250'],
  ],
  [
    'etsy',
    [
      'Sale Date,Item Name,Buyer,Quantity,Price,Coupon Code,Item Total,Currency,Transaction ID,Listing ID,Date Paid,Order ID,Variations,SKU',
      '05/01/26,"Lamp, brass",Ada L (adal),1,18.99,,18.99,USD,2815,9530,05/01/26,23289835,Color:Gray,',
    ],
    ['23289835 | Ada L (adal) | 2026-05-01T00:00 | USD 1899 | 1 Lamp, brass 1899'],
  ],
  [
    'amazon, with the sum of each line',
    [
      'order-id\torder-item-id\tpurchase-date\tbuyer-email\tbuyer-name\tsku\tproduct-name\tquantity-purchased\tcurrency\titem-price\titem-tax',
      '113-1234567-1234567\t77\t2026-05-01T10:00:00+00:00\tx1@marketplace.example\tAda\tL-1\t24" lamp\t2\tUSD\t25.00\t1.00',
    ],
    ['113-1234567-1234567 | x1@marketplace.example | 2026-05-01T10:00 | USD 2500 | 2 24" lamp 1250'],
  ],
  [
    'ebay, with sums of orders and remarks',
    [
      ',,,,,,,,',
      '"Sales Record Number","Order Number","Buyer Username","Item Number","Item Title","Custom Label","Quantity","Sold For","Sale Date"',
      '"","","","","","","","",""',
      '"119","12-34567-89012","ada","","","","2","$28.00","May-01-26"',
      '"119","12-34567-89012","ada","111","Lamp","","1","$13.00","May-01-26"',
      '"119","12-34567-89012","ada","112","Fuel can","FUEL","1","$15.00","May-01-26"',
      '',
      '1,record(s) downloaded,',
      'Seller ID : lampshop',
    ],
    ['12-34567-89012 | ada | 2026-05-01T00:00 | USD 2800 | 1 Lamp 1300 | 1 Fuel can 1500'],
  ],
  [
    'shopee',
    [
      'Order ID,Order Status,Tracking Number*,Order Creation Date,SKU Reference No.,Product Name,Variation Name,Original Price,Deal Price,Quantity,Username (Buyer)',
      '260501ABC1,Completed,SPX1,2026-05-01 10:00,,Rosehip serum,30 ml,500,450,2,rhea_28',
    ],
    ['260501ABC1 | rhea_28 | 2026-05-01T10:00 | EUR 90000 | 2 Rosehip serum 45000'],
  ],
  [
    'lazada, with a row for each piece',
    [
      'orderItemId,sellerSku,lazadaSku,createTime,orderNumber,customerName,customerEmail,paidPrice,unitPrice,itemName,status',
      '1,L-1,99_SG,01 May 2026 10:00,5501,Ada,,20,25,Lamp,delivered',
      '2,L-1,99_SG,01 May 2026 10:00,5501,Ada,,20,25,Lamp,delivered',
    ],
    ['5501 | Ada | 2026-05-01T10:00 | EUR 5000 | 2 Lamp 2500'],
  ],
  [
    'tiktok, with a row that explains the columns',
    [
      'Order ID,Order Status,Seller SKU,Product Name,Quantity,SKU Unit Original Price,SKU Subtotal After Discount,Created Time,Cancelled Time,Buyer Username',
      'Platform unique order ID.,Status of the order,The SKU of the seller,Name,Sold quantity,Price,After all discounts,When it was created,When it was cancelled,Buyer',
      '576461413038785752,Completed,L-1,Lamp,2,15,25,01/05/2026 10:00:00,,ada',
    ],
    ['576461413038785752 | ada | 2026-05-01T10:00 | EUR 2500 | 2 Lamp 1250'],
  ],
  [
    'wix, with date and time apart',
    [
      'Order number,Date created,Time,Contact email,Item,Variant,SKU,Qty,Quantity refunded,Price,Payment status,Total,Currency',
      '10001,"May 1, 2026",9:15:51 PM,ada@example.com,Lamp,,L-1,1,0,12.5,Paid,12.5,EUR',
    ],
    ['10001 | ada@example.com | 2026-05-01T21:15 | EUR 1250 | 1 Lamp 1250'],
  ],
  [
    'square',
    [
      'Date,Time,Time Zone,Category,Item,Qty,Price Point Name,SKU,Gross Sales,Discounts,Net Sales,Tax,Transaction ID,Customer ID',
      '2026-05-01,10:00:00,London,Lamps,Lamp,2.0,Regular,,$30.00,-$5.00,$25.00,$0.00,abc123,C7',
    ],
    ['abc123 | C7 | 2026-05-01T10:00 | USD 2500 | 2 Lamp 1250'],
  ],
  [
    "UCI's Online Retail",
    [
      'InvoiceNo,StockCode,Description,Quantity,InvoiceDate,UnitPrice,CustomerID,Country',
      '536365,85123A,WHITE HANGING HEART T-LIGHT HOLDER,6,12/1/2010 8:26,2.55,17850,United Kingdom',
    ],
    ['536365 | 17850 | 2010-12-01T08:26 | GBP 1530 | 6 WHITE HANGING HEART T-LIGHT HOLDER 255'],
  ],
  [
    'Superstore, with sums that their pieces do not divide',
    [
      'Row ID,Order ID,Order Date,Ship Date,Ship Mode,Customer ID,Customer Name,Product ID,Category,Product Name,Sales,Quantity,Discount,Profit',
      '1,CA-2016-152156,11/8/2016,11/11/2016,Second Class,CG-12520,Claire Gute,FUR-BO-1,Furniture,Bookcase,957.5775,5,0.45,-383.031',
      '2,CA-2016-138688,6/13/2016,6/16/2016,Second Class,DV-13045,Darrin Van Huff,OFF-LA-1,Office Supplies,Labels,14.62,2,0,6.8714',
    ],
    [
      'CA-2016-138688 | DV-13045 | 2016-06-13T00:00 | USD 1462 | 2 Labels 731',
      'CA-2016-152156 | CG-12520 | 2016-11-08T00:00 | USD 95758 | 5 Bookcase 19152',
    ],
  ],
  [
    'a spreadsheet of nobody known',
    ['Order no;Date;Customer;Product;Qty;Price per unit', '7;17.05.2026;Ada;Lamp;2;12,50'],
    ['7 | Ada | 2026-05-17T00:00 | EUR 2500 | 2 Lamp 1250'],
  ],
  [
    'a German spreadsheet',
    [
      'Bestell-Nr.;Bestelldatum;Uhrzeit;Kunde;Artikelnummer;Bezeichnung;Menge;Einzelpreis;Gesamtpreis;Bestellstatus',
      '00012;17.03.2026;9:05;Ada;A1;Stühle;2;1.250,00;2.500,00;Bezahlt',
    ],
    ['00012 | Ada | 2026-03-17T09:05 | EUR 250000 | 2 Stühle 125000'],
  ],
  [
    'a French spreadsheet, without its accents',
    [
      'N° de commande;Date de commande;Client;Designation;Quantite;Prix unitaire',
      '7;17/03/2026;Zoé;Théière;2;1 250,00 €',
    ],
    ['7 | Zoé | 2026-03-17T00:00 | EUR 250000 | 2 Théière 125000'],
  ],
  [
    'a Japanese spreadsheet',
    ['注文番号,注文日,顧客名,商品名,数量,単価,通貨', '7,2026/03/17,山田,急須,2,"1,250",JPY'],
    ['7 | 山田 | 2026-03-17T00:00 | JPY 2500 | 2 急須 1250'],
  ],
])('orders are read from an export of %s', async (_, lines, orders) => {
  expect(await read(lines)).toEqual(orders);
});

test('a table of lines is joined with one of orders', async () => {
  const orders = write('orders.csv', [
    'order_id,customer_id,order_status,order_purchase_timestamp,order_approved_at',
    'e48,9ef4,delivered,2026-05-01 10:00:00,',
    'a11,9ef5,shipped,2026-05-01 09:00:00,',
  ]);
  const lines = [
    'order_id,order_item_id,product_id,seller_id,shipping_limit_date,price,freight_value',
    'e48,1,4244,48436,2026-05-06,58.90,13.29',
    'e48,2,4244,48436,2026-05-06,58.90,13.29',
    'a11,1,4245,48436,2026-05-06,10,2',
    'b22,1,4245,48436,2026-05-06,10,2',
  ];
  expect(await read(lines, { orders })).toEqual([
    'line 5: order b22 is not in the table of orders',
    'a11 | 9ef5 | 2026-05-01T09:00 | BRL 1000 | 1 4245 1000',
    'e48 | 9ef4 | 2026-05-01T10:00 | BRL 11780 | 2 4244 5890',
  ]);
});

test('columns are those that the user names', async () => {
  const lines = ['Beleg,Tag,Kunde,Artikel,Menge,Netto', '7,17.05.2026,Ada,Lampe,2,"12,50"'];
  const column = { orderId: 'beleg', placedAt: 'Tag', customerId: 'Kunde', productId: 'Artikel', quantity: 'Menge' };
  await expect(read(lines, { column })).rejects.toThrow(
    'line 1 names no column unitPrice; say which it is, as --column unitPrice=NAME; --column lineTotal=NAME reads the price of all pieces together; it names "Beleg", "Tag", "Kunde", "Artikel", "Menge", "Netto"',
  );
  await expect(read(lines, { column: { ...column, unitPrice: 'Brutto' } })).rejects.toThrow('names no column "Brutto"');
  expect(await read(lines, { column: { ...column, unitPrice: 'Netto' } })).toEqual([
    '7 | Ada | 2026-05-17T00:00 | EUR 2500 | 2 Lampe 1250',
  ]);
});
