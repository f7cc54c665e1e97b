-- Every relay follows the position, so nothing is left to choose or to refuse.
drop trigger refuse_scan_of_rows on outbox_log;
drop function refuse_scan_of_rows;
alter table relay_mode drop column allows_position;
