import type { Column } from './fields.ts';

/**
 * The column names to look for if the file's shop software is not recognised, in English and other common languages.
 */
export const COMMON_NAMES = {
  placedAt: [
    ...['placedAt', 'Order date', 'Order time', 'Created at', 'Date'],
    ...['Bestelldatum', 'Auftragsdatum', 'Rechnungsdatum', 'Datum', 'Besteldatum'],
    ...['Date de commande', 'Date de la commande', 'Fecha de pedido', 'Fecha del pedido', 'Fecha'],
    ...['Data ordine', "Data dell'ordine", 'Data do pedido', '注文日', '注文日時', '受注日'],
  ],
  time: ['Time', 'Order time', 'Uhrzeit', 'Heure', 'Hora', 'Ora', '時刻'],
  orderId: [
    ...['orderId', 'Order number', 'Order no', 'Order', 'Invoice number', 'Invoice no'],
    ...['Bestellnummer', 'Bestellnr', 'Auftragsnummer', 'Auftragsnr', 'Bestellung', 'Rechnungsnummer', 'Rechnungsnr'],
    ...[
      'Numéro de commande',
      'N° de commande',
      'Nº de commande',
      'Commande',
      'Número de pedido',
      'Nº de pedido',
      'Pedido',
    ],
    ...["Numero d'ordine", 'Numero ordine', 'Ordine', 'Bestelnummer', 'Ordernummer', '注文番号', '受注番号'],
  ],
  customerId: [
    ...['customerId', 'Customer number', 'Customer email', 'Email', 'Customer'],
    ...['Kundennummer', 'Kundennr', 'Kunde', 'Klantnummer', 'Klant'],
    ...['Numéro client', 'N° client', 'Client', 'Número de cliente', 'Cliente', '顧客番号', '顧客ID', '顧客名'],
  ],
  productId: [
    ...['productId', 'SKU', 'Product code', 'Item number', 'Product', 'Item', 'Product name', 'Item name'],
    ...['Artikelnummer', 'Artikelnr', 'Artikel', 'Produkt', 'Artikelbezeichnung', 'Bezeichnung'],
    ...['Référence produit', 'Référence article', 'Article', 'Produit', 'Désignation', 'Artículo', 'Producto'],
    ...['Codice articolo', 'Articolo', 'Prodotto', 'Produto', '商品番号', '商品コード', '商品名', '商品'],
  ],
  productName: [
    ...['Product name', 'Item name', 'Artikelbezeichnung', 'Bezeichnung', 'Artikelname', 'Produktname'],
    ...['Désignation', 'Nom du produit', 'Nombre del producto', 'Nome prodotto', '商品名'],
  ],
  quantity: [
    ...['quantity', 'Qty', 'Pieces', 'Menge', 'Anzahl', 'Stückzahl', 'Stück', 'Aantal'],
    ...['Quantité', 'Qté', 'Cantidad', 'Quantità', 'Quantidade', '数量', '個数'],
  ],
  unitPrice: [
    ...['unitPrice', 'Price per unit', 'Item price', 'Price', 'Einzelpreis', 'Stückpreis', 'Preis', 'Prijs'],
    ...[
      'Prix unitaire',
      'Prix',
      'Precio unitario',
      'Precio',
      'Prezzo unitario',
      'Prezzo',
      'Preço unitário',
      'Preço',
      '単価',
    ],
  ],
  lineTotal: [
    ...['lineTotal', 'Line amount', 'Row total', 'Line item total', 'Item total'],
    ...['Positionssumme', 'Zeilensumme', 'Total ligne'],
  ],
  currency: [
    ...['currency', 'currencyCode', 'orderCurrency', 'orderCurrencyCode', 'priceCurrency', 'priceCurrencyCode'],
    ...['Transaction currency', 'Währung', 'Devise', 'Moneda', 'Valuta', 'Moeda', '通貨'],
  ],
  status: [
    ...[
      'status',
      'orderStatus',
      'paymentStatus',
      'financialStatus',
      'Bestellstatus',
      'Auftragsstatus',
      'Zahlungsstatus',
    ],
    ...[
      'Statut',
      'Statut de la commande',
      'Estado del pedido',
      'Stato ordine',
      "Stato dell'ordine",
      '注文状況',
      'ステータス',
    ],
  ],
  cancelledAt: [
    'Cancelled at',
    'Canceled at',
    'Cancelled',
    'Canceled',
    'Storniert am',
    'Storniert',
    "Date d'annulation",
  ],
} satisfies Partial<Record<Column, string[]>>;
