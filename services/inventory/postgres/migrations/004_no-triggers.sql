-- Every process changes the levels itself, and stores no events by product, so nothing is left to translate.
drop trigger tell_version_before on events;
drop function tell_version_before;
drop trigger follow_product_event on events;
drop function follow_product_event;
