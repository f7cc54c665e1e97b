import { tables } from 'tradewind';

/** The key of `invoices` is a serial, so neither that key nor the foreign key to it has the column `tenant`. */
export const officeTables = tables({
  migrations: {
    '001': `
      create table takings (tenant text, berth text, cents int not null, primary key (tenant, berth));
      create table invoices (number serial primary key, tenant text, berth text not null);
      create table lines (tenant text, invoice int not null references invoices on delete cascade, item text not null)`,
    '002': `
      create table tariffs (item text primary key, cents int not null);
      comment on table tariffs is 'shared by all tenants';
      insert into tariffs values ('water', 300), ('power', 500);
      alter table lines add foreign key (item) references tariffs`,
  },
});
