import { itemsIn } from '../../explore/playback/capture-pass.ts'
import { captureEnd } from '../../explore/playback/capture-segment.ts'
import type { Segment } from '../../explore/playback/segment.ts'
import { type ExportedRun, readableRun } from '../exports/exported-run.ts'
import { type ExportForm, EXPORTS } from '../exports/exports.ts'
import { type Insight, type PageExport, runPageData } from './data.ts'
import { runPageDocument } from './document.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { recoveryOf } from '../failure/readable-story.ts'
import type { Story } from '../failure/story.ts'
import { activityOf, redactorOf } from '../activity/readable.ts'
import { isTcp } from '../../sim/events/trace.ts'

/** Above these sizes, the page offers the export command instead of embedding the file. */
const MAX_EVENTS = 5000
const MAX_ITEMS_OF_A_STATE = 2000
const LONGEST_EXPORT = 500_000

/** Capturing node states is the slowest step, so a long run captures only this many events before the failure. */
const MAX_CAPTURED_EVENTS = 40_000

/** The HTML report of a failure, in chunks. The story must have a plan and a traced result. */
export function failurePage(scenario: Scenario, story: Story): Iterable<string> {
  const { seed, token, plan, result, shrunk } = story
  const played = { scenario, plan: plan!, wire: false }
  const run = { scenario: scenario.name, seed, token, result: result!, trace: result!.trace!, played, story }
  return pageOf(run, { ...shrunk, faultsBefore: shrunk?.before.faults })
}

/** The HTML report of a run, in chunks. */
export function pageOf(original: ExportedRun, insight: Insight): Iterable<string> {
  const run = readableRun(original)
  const { scenario, plan, wire } = run.played
  const end = run.story?.violation.atEvent ?? run.trace.events.length
  // Capturing states takes another run, and programs have no state to show.
  const hasStates =
    activityOf(run.trace) === undefined || run.trace.events.some((event) => event.kind === 'deliver' && !isTcp(event))
  const segment = !hasStates
    ? undefined
    : captureEnd({ scenario, plan, wire, length: run.trace.events.length }, end, MAX_CAPTURED_EVENTS)
  const view = run.story?.findingView
  const findingHtml = run.story && view?.html(run.story.violation)
  const unmasked = (original.story && recoveryOf(original.story)?.trace) ?? original.trace
  const data = runPageData(run, insight, segment, exportsOf(run, segment), redactorOf(unmasked))
  return runPageDocument(data, findingHtml, view?.style)
}

function exportsOf(run: ExportedRun, segment: Segment | undefined): readonly PageExport[] {
  const isShort = run.trace.events.length <= MAX_EVENTS
  const hasLargeState = segment?.nodesAt(segment.to).some(({ state }) => itemsIn(state) > MAX_ITEMS_OF_A_STATE) === true
  return Object.entries<ExportForm>(EXPORTS).map(([name, { ending, reader, capturesStates = false, write }]) => {
    const isCheap = isShort && !(capturesStates && hasLargeState)
    const exported = isCheap ? write(run) : undefined
    const text = [...(exported?.text ?? [])].join('')
    const fits = isCheap && text.length <= LONGEST_EXPORT
    return { name, file: fileNameOf(run, ending), reader, text: fits ? text : undefined, remark: exported?.remark }
  })
}

/** `petrel-raft-kv-3f.html` */
export function fileNameOf({ scenario, seed }: Pick<ExportedRun, 'scenario' | 'seed'>, ending: string): string {
  return `petrel-${scenario.replaceAll(/[^\w-]/g, '_')}-${seed.toString(16)}.${ending}`
}
