-- check_appends looks for a recovered response itself.
--
-- The function append_group and its helpers stay for now, though nothing of this release calls them: an earlier process
-- that still runs must be refused by the fence, and not by a missing function.
drop trigger meet_recovered on answers;
drop function meet_recovered_answer;
