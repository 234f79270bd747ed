// Package storetest is the test suite that every engine of the store must pass, and a store in memory for tests of the
// pipeline. No program imports it.
package storetest

import (
	"database/sql"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"custom-vault/internal/store"
)

// DB is an open store under test.
type DB struct {
	*store.Store
	// SQL is a connection to the same database, for what no method shows. The suite sends only portable SQL.
	SQL *sql.DB
	// Reopen opens the same database again, after Close.
	Reopen func(t *testing.T) DB
}

// Open returns a store on an empty database, and has it closed when the test ends.
type Open func(t *testing.T) DB

// Run runs the whole suite, in parallel subtests.
func Run(t *testing.T, open Open) {
	RunPipeline(t, func(t *testing.T) PipelineStore { return open(t) })
	for _, test := range []func(*testing.T, Open){
		testGuardsSeeEachChangeOfPlansAndSilencesAtOnce,
		testTheGravestIntentComesFirstAmongEqualsTheOldest,
		testABegunPlanTakesItsIntentAndTellsIt,
		testAPlanWithoutAnEffectTakesNothingOffTheBudget,
		testAnIntentNeverGetsASecondPlan,
		testTheFateOfAnIntentFollowsItsPlan,
		testGoalsAreThereAfterAReopening,
		testSilencesAreBoundedAndEndByThemselves,
		testFaultsAreReplacedAsAWhole,
		testTheLastOfEachKindIsKnown,
		testTheLastPlanOfEachClusterIsKnown,
		testTheStoreCountsItsWrites,
		testAStoreBeginsAnew,
		testAnEventThatMayHaveBeenPublishedIsAwaited,
		testACommitIsThereWhole,
		testTheSameCommitAgainChangesNothing,
		testAnAlertThatSomebodyHasTakenLeadsToNothingMore,
		testAnEndedContextCommitsNothing,
		testAnIncidentIsUpdatedAndTheLatestOneReturned,
		testSuspectsWaitUntilTheyAreSettled,
		testWhatIsDoneIsInTheLedger,
		testEventsAreDueInTheOrderInWhichTheyWereKept,
		testTheOrderHoldsAcrossAReopening,
		testASentEventWaitsForItsEchoAndIsDueAgain,
		testAnEventThatSurelyDidNotLeaveKeepsItsPlace,
		testASeenEventStaysSeen,
		testAnEventThatNeverLeftIsNotSeen,
		testAFaultEndsAnEventUntilItIsSeenAfterAll,
		testDestinationsDoNotWaitForEachOther,
		testEventsGoToOtherDestinationsToo,
		testADestinationKeepsTheNewestEventsOfABoundedTime,
		testWhatIsDoneWithIsForgotten,
		testNothingThatIsPendingIsForgotten,
		testAgeIsWhenAnAlertWasHandled,
		testForgettingGoesInSmallSteps,
		testBacklogCountsWhatWaits,
		testAnIncidentTakesTheTrailOfItsActorAlong,
		testRoutineIsForgottenAfterAnHourAndDedupedForTwoDays,
		testOnlySpareRowsMakeRoom,
		testAnInvitationIsUsedOnceAndInTime,
		testPagesOfIncidentsMissNoneAndRepeatNone,
		testTalliesFollowTheLedger,
		testUsageIsCountedOnceAcrossRepeatedCommitsAndAReopening,
		testStoredUsageEqualsUsageInMemory,
		testAPeriodIsLearnedOnce,
		testTheStoreAnswersAsATableDoes,
		testPagesOfIdentitiesMissNone,
		testDecoysAreThereAfterAReopening,
		testASecretIsFoundByItsLastVersions,
		testTokensAndRekeyingsAreStoredOnce,
		testReadersAreListedForManySecrets,
		testUsageOutlivesIncidents,
	} {
		t.Run(nameOf(test), func(t *testing.T) {
			t.Parallel()
			test(t, open)
		})
	}
}

// nameOf returns the name of a test function, without package and prefix.
func nameOf(test any) string {
	_, name, _ := strings.Cut(runtime.FuncForPC(reflect.ValueOf(test).Pointer()).Name(), "storetest.test")
	return name
}
