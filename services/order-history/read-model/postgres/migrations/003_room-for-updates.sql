-- Orders that are placed together share a page, and one statement updates them all. With room for that, an update stays in its
-- page, and writes neither the order's lines nor its index entries again. A rebuild sets this for the generation that it builds.
alter table live.orders set (fillfactor = 60);
