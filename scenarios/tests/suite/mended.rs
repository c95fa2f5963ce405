//! Plans on which storms found defects of correct systems, or of their checks.

use stormglass_cli::exit::ExitStatus;
use stormglass_files::migrate::in_present_format;

use crate::support::stormglass;

fn passes(plan: &str) {
    replay(plan, ExitStatus::Ok);
}

/// Makes only the exact run, which `replay` does for a plan in the present format.
fn replay(plan: &str, expected: ExitStatus) -> String {
    crate::bounds::written("replay FILE", &in_present_format(plan).unwrap(), expected)
}

fn replays(storm: &str, seed: &str) {
    let (text, status) = stormglass(&["replay", storm, "--seed", seed]).unwrap();
    assert_eq!(status, ExitStatus::Ok, "{text}");
}

#[test]
fn a_client_that_alternates_between_regions_tries_all_their_balancers() {
    passes(include_str!("../../../snapshots/mended/same-balancer.plan"));
}

#[test]
fn a_site_that_returns_many_elections_behind_blocks_no_transaction() {
    passes(include_str!("../../../snapshots/mended/elections-behind.plan"));
}

#[test]
fn a_primary_that_hears_no_region_is_replaced_within_the_rto() {
    passes(include_str!("../../../snapshots/mended/deaf-primary.plan"));
    passes(include_str!("../../../snapshots/mended/deaf-then-isolated.plan"));
}

#[test]
fn a_fleet_owes_nothing_while_its_working_servers_are_drained() {
    passes(include_str!("../../../snapshots/mended/all-drained.plan"));
}

#[test]
fn a_client_does_not_trust_a_route_that_it_did_not_wait_for() {
    passes(include_str!("../../../snapshots/mended/late-route.plan"));
}

#[test]
fn the_retries_of_one_upload_cause_no_takeover() {
    passes(include_str!("../../../snapshots/mended/slow-upload.plan"));
}

#[test]
fn a_client_finds_the_new_primary_region_within_the_rto() {
    passes(include_str!("../../../snapshots/mended/dead-nodes.plan"));
}

#[test]
fn a_leader_whose_messages_hold_up_a_failover_resigns() {
    passes(include_str!("../../../snapshots/mended/slow-leader.plan"));
    passes(include_str!("../../../snapshots/mended/slow-old-primary.plan"));
}

#[test]
fn a_hole_in_a_new_journal_stops_no_server() {
    passes(include_str!("../../../snapshots/mended/journal-hole.plan"));
}

#[test]
fn retries_do_not_sustain_the_backlog_of_a_leader() {
    passes(include_str!("../../../snapshots/mended/retry-backlog.plan"));
}

#[test]
fn a_primary_leader_without_contact_resigns() {
    passes(include_str!("../../../snapshots/mended/severed-leader.plan"));
}

#[test]
fn a_takeover_that_makes_progress_is_not_overtaken() {
    passes(include_str!("../../../snapshots/mended/long-fetch.plan"));
}

#[test]
fn late_reports_do_not_prevent_a_failback() {
    passes(include_str!("../../../snapshots/mended/late-status.plan"));
}

#[test]
fn a_spare_catches_up_with_a_rewound_tail() {
    passes(include_str!("../../../snapshots/mended/rewound-tail.plan"));
}

#[test]
fn a_new_client_restarts_an_abandoned_ballot() {
    passes(include_str!("../../../snapshots/mended/abandoned-ballots.plan"));
}

#[test]
fn a_region_that_catches_up_does_not_take_over() {
    passes(include_str!("../../../snapshots/mended/long-catch-up.plan"));
}

#[test]
fn some_administrative_operation_meets_no_fault() {
    replays("multi-paxos-admin/storm", "940004875");
}

/// The writes of each epoch alone are within the bound.
#[test]
fn a_promotion_that_loses_writes_of_two_epochs_is_one_loss() {
    let plan = concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/mended/loss-of-two-epochs.plan");
    let (text, _) = stormglass(&["replay", plan]).unwrap();
    assert!(text.contains("121 acknowledged writes were lost"), "{text}");
}

#[test]
fn a_late_appointment_does_not_change_whose_log_all_must_have() {
    passes(include_str!("../../../snapshots/mended/late-appointment.plan"));
}

#[test]
fn a_client_that_asks_nothing_does_not_miss_the_rto() {
    passes(include_str!("../../../snapshots/mended/idle-client.plan"));
}

#[test]
fn a_region_that_is_far_behind_takes_over_within_the_rto() {
    passes(include_str!("../../../snapshots/mended/far-behind.plan"));
}

#[test]
fn the_steady_loss_of_the_network_is_not_blamed_on_the_system() {
    passes(include_str!("../../../snapshots/mended/lost-at-the-end.plan"));
    passes(include_str!("../../../snapshots/mended/lost-probes.plan"));
}

#[test]
fn a_client_that_has_not_asked_yet_has_not_waited() {
    passes(include_str!("../../../snapshots/mended/not-asked.plan"));
}

#[test]
fn a_client_tries_every_region_although_its_answers_expire() {
    passes(include_str!("../../../snapshots/mended/last-endpoint.plan"));
}

#[test]
fn a_client_that_pauses_while_others_are_served_has_no_outage() {
    replays("deployment/storm-active-active", "8100002983");
}

#[test]
fn a_slow_leader_does_not_make_regions_overtake_each_other() {
    passes(include_str!("../../../snapshots/mended/slow-takeover.plan"));
    replays("deployment/storm", "8100002155");
}

#[test]
fn a_name_server_that_keeps_restarting_does_not_hand_out_a_lost_region() {
    passes(include_str!("../../../snapshots/mended/restarting-name-server.plan"));
}

#[test]
fn no_client_waits_for_a_lock_that_the_workload_never_releases() {
    replays("lock/single-node-storm", "8100000662");
}

#[test]
fn an_appointment_that_has_not_reached_its_primary_is_repeated() {
    passes(include_str!("../../../snapshots/mended/lost-appointment.plan"));
}

#[test]
fn a_client_that_searches_all_regions_finds_the_last_balancer_within_the_rto() {
    replays("deployment/storm-active-active", "8200002228");
}

#[test]
fn a_flapping_leader_resigns_when_its_region_is_replaced() {
    replays("deployment/storm-synchronous", "8200001048");
}

#[test]
fn a_server_with_a_longer_queue_is_judged_by_its_own_limit() {
    passes(include_str!("../../../snapshots/mended/longer-queue.plan"));
}

#[test]
fn a_deaf_region_that_serves_alone_does_not_stop_the_others() {
    passes(include_str!("../../../snapshots/mended/deaf-and-forced.plan"));
    passes(include_str!("../../../snapshots/mended/deaf-and-behind.plan"));
}

#[test]
fn a_region_without_a_quorum_is_another_incident_than_its_outage() {
    passes(include_str!("../../../snapshots/mended/page-without-quorum.plan"));
}

#[test]
fn the_first_backup_of_a_standby_is_not_taken_for_a_restore() {
    // The restore waits for that backup, so only a longer run sees its end.
    let plan = include_str!("../../../snapshots/mended/restore-while-seeding.plan");
    assert!(replay(plan, ExitStatus::Undecided).contains("changes-finish"));
    passes(&plan.replace(r#" end = "12s""#, r#" end = "18s""#));
}

#[test]
fn a_client_follows_a_late_success() {
    passes(include_str!("../../../snapshots/mended/late-success.plan"));
}

#[test]
fn a_leader_counts_no_acknowledgement_beyond_its_log() {
    passes(include_str!("../../../snapshots/mended/former-life.plan"));
}

#[test]
fn a_restarted_witness_does_not_delay_the_start_of_a_standby() {
    passes(include_str!("../../../snapshots/mended/restarted-witness.plan"));
}

#[test]
fn an_epoch_is_replaced_although_it_has_not_answered() {
    passes(include_str!("../../../snapshots/mended/silent-epoch.plan"));
}

#[test]
fn a_write_need_not_replace_a_version_that_was_wiped() {
    passes(include_str!("../../../snapshots/mended/wiped-version.plan"));
}

#[test]
fn new_leaders_of_a_deaf_primary_do_not_delay_a_failover() {
    passes(include_str!("../../../snapshots/mended/deaf-leaders.plan"));
}

#[test]
fn a_read_that_is_repeated_after_a_restore_may_have_either_answer() {
    replays("deployment/storm", "9201267");
}

#[test]
fn a_late_answer_is_not_that_of_a_later_equal_read() {
    replays("cross-region/storm", "9301909");
    passes(include_str!("../../../snapshots/mended/late-read.plan"));
}

#[test]
fn a_searching_client_asks_all_regions() {
    passes(include_str!("../../../snapshots/mended/client-in-silent-regions.plan"));
}

#[test]
fn a_spare_follows_a_tail_that_has_rewound() {
    passes(include_str!("../../../snapshots/mended/spare-of-a-rewound-tail.plan"));
}

#[test]
fn a_controller_that_is_elected_during_an_outage_waits_for_no_round() {
    for seed in ["840", "850", "9401789"] {
        replays("deployment/storm", seed);
    }
}

#[test]
fn restarts_of_observers_do_not_delay_a_failover() {
    passes(include_str!("../../../snapshots/mended/restarted-observers.plan"));
}

#[test]
fn a_drained_server_is_the_last_resort() {
    passes(include_str!("../../../snapshots/mended/last-server-drained.plan"));
}

#[test]
fn a_region_that_a_second_fault_takes_down_gets_its_own_page() {
    passes(include_str!("../../../snapshots/mended/zone-and-disk.plan"));
}

#[test]
fn a_region_does_not_wait_for_the_turn_of_a_silent_one() {
    passes(include_str!("../../../snapshots/mended/lone-primary.plan"));
    passes(include_str!("../../../snapshots/mended/deaf-forcer.plan"));
    replays("cross-region/storm", "9209837");
}

#[test]
fn a_record_that_a_wipe_has_destroyed_is_due_nowhere() {
    passes(include_str!("../../../snapshots/mended/wiped-in-its-epoch.plan"));
}

#[test]
fn a_wiped_region_ignores_the_messages_of_its_former_terms() {
    passes(include_str!("../../../snapshots/mended/former-term.plan"));
}

#[test]
fn the_flap_limit_does_not_hold_back_an_operator() {
    replays("deployment/storm", "23385");
}

#[test]
fn a_new_tail_feeds_no_spare_before_it_has_caught_up() {
    passes(include_str!("../../../snapshots/mended/stale-new-tail.plan"));
}

#[test]
fn a_failover_is_not_due_while_the_flap_limit_holds_it_back() {
    passes(include_str!("../../../snapshots/mended/third-failover.plan"));
}

#[test]
fn a_request_has_not_waited_before_the_start_of_its_balancer() {
    passes(include_str!("../../../snapshots/mended/same-instant.plan"));
}

/// The plan has six writes, and the second takeover restores none of them.
#[test]
fn a_repeated_write_that_is_lost_again_counts_as_itself() {
    let plan = include_str!("../../../snapshots/mended/lost-twice.plan");
    let text = replay(plan, ExitStatus::Ok);
    crate::verdicts::assert_has(&text, &["lost writes 6 "]);
}

#[test]
fn a_wiped_region_owes_no_backup_while_it_cannot_get_its_data() {
    passes(include_str!("../../../snapshots/mended/wiped-and-waiting.plan"));
}

#[test]
fn a_restore_need_not_have_the_changes_after_its_command() {
    passes(include_str!("../../../snapshots/mended/restore-ahead-of-the-clock.plan"));
}

#[test]
fn clients_are_served_between_a_failover_and_a_restore() {
    passes(include_str!("../../../snapshots/mended/restore-after-failover.plan"));
    replays("deployment/storm", "11000356");
}

#[test]
fn a_balancer_retries_the_attempts_on_a_server_that_it_takes_down() {
    passes(include_str!("../../../snapshots/mended/attempt-on-dead-server.plan"));
    passes(include_str!("../../../snapshots/mended/attempt-on-dead-leader.plan"));
    replays("deployment/storm-asynchronous", "11002494");
    replays("deployment/storm-synchronous", "11002494");
}

#[test]
fn a_leader_whose_first_backup_is_after_the_target_asks_other_regions() {
    replays("deployment/storm", "14000203");
}
