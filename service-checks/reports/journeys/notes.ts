/** Words how the journeys of a check have replayed. */
import type { BrokenJourney, JourneysResult, MismatchCause } from '../../results/journey-results.ts'
import { plural } from '../../../reports/text/words.ts'

/** The typed result lists all of them. */
const MAX_LISTED_JOURNEYS = 10
const REAL_LOGIN = 'Send a real session or token in the tests, or use petrel test, which keeps their mocks.'
const GIVE_THE_SCHEMA = 'Give the database the schema of the tests, with "schema" or "migrate".'

export function journeyNotes(result: JourneysResult): string[] {
  const { journeys, requests, replayed, unreached = [] } = result
  return [
    `${replayed} of ${plural(requests, 'request')} in ${plural(journeys, 'journey')} replay with their recorded status.`,
    ...(result.onlyRecordedStates
      ? ['Requests were tried only in their recorded states, because there is no database, or a store cannot be reset.']
      : []),
    ...(unreached.length === 0 ? [] : [`In the OpenAPI document, but in no journey: ${unreached.join(', ')}.`]),
    ...brokenJourneyNotes(result),
  ]
}

export function brokenJourneyNotes({ broken }: JourneysResult): string[] {
  const unlisted = broken.length - MAX_LISTED_JOURNEYS
  return [
    ...broken.slice(0, MAX_LISTED_JOURNEYS).map(brokenText),
    ...(unlisted > 0 ? [`${plural(unlisted, 'more journey')} did not replay. onSummary lists them.`] : []),
  ]
}

function brokenText(broken: BrokenJourney): string {
  const { journey, position, route, recordedStatus, recordedRedirect, response, cause, maskedColumns } = broken
  const recorded = `${recordedStatus}${recordedRedirect === undefined ? '' : ` ${recordedRedirect}`}`
  const outcome = response === undefined ? 'was not sent' : `got "${response}" instead of ${recorded}`
  const masked =
    maskedColumns === undefined || response === undefined
      ? ''
      : ` Its fixture has stand-ins in ${maskedColumns.join(', ')}. If the service needs the real values, record with --keep.`
  return `${journey} does not replay: request ${position}, ${route}, ${outcome}. ${testAidText(broken) ?? causeText(cause)}${masked}`
}

/** Undefined unless what the test gave the request explains its response better than its status alone does. */
function testAidText({ recordedWith, cause: { kind } }: BrokenJourney): string | undefined {
  if (recordedWith === 'mocks')
    return kind === 'unauthorized'
      ? `It called a mock when it was recorded, probably of the login. ${REAL_LOGIN}`
      : undefined
  if (
    recordedWith === undefined ||
    !['unauthorized', 'not found', 'server error', 'now accepted', 'other'].includes(kind)
  )
    return undefined
  return recordedWith === 'open transaction'
    ? 'It was recorded inside a transaction of the test, whose rows are in no fixture. Let the tests commit while you record, or create the rows in "setup".'
    : 'It was recorded on an embedded database, whose rows are in no fixture. Record against a database server, or create the rows in "setup".'
}

function causeText(cause: MismatchCause): string {
  switch (cause.kind) {
    case 'missing secret':
      return `Set ${cause.name} in "secrets", in the service's "env" or in the environment.`
    case 'missing value':
      return `The earlier response has no ${cause.reference}. Correct the reference, or record again.`
    case 'fixture':
      return `Its fixture cannot be loaded: ${cause.message}. ${GIVE_THE_SCHEMA} If the schema has changed since the recording, record again.`
    case 'schema':
      return `The database said: ${cause.message}. ${GIVE_THE_SCHEMA}`
    case 'crash':
      return `The service crashed: ${cause.message}`
    case 'notice':
      return `Meanwhile ${cause.message} If the tests mock a module, replace it with "modules".`
    case 'stand-in':
      return `It sends a stand-in for ${cause.names.join(' and ')}. If the service needs the real value, set it in "secrets".`
    case 'unauthorized':
      return `The service may lack the keys or the database of the tests. Otherwise they bypass its login. ${REAL_LOGIN}`
    case 'not found':
      return 'The route may have changed, or the row may come from somewhere other than the fixture and earlier requests.'
    case 'rate limit':
      return "Raise the rate limit in the service's environment."
    case 'server error':
      return 'If the tests mock a module, replace it with "modules" or add a fake service.'
    case 'now accepted':
      return 'The test may have caused the error with a mock.'
    case 'other':
      return 'If the service has changed, record again.'
  }
}
