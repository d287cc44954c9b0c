import xterm from '@xterm/headless'
import * as fc from 'fast-check'
import mermaid from 'mermaid'
import { describe, expect, test } from 'vitest'
import { parseRecording } from '../../../checks/formats/parse.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { ExportedRun } from '../../../reports/exports/exported-run.ts'
import { EXPORTS, type ExportName } from '../../../reports/exports/exports.ts'
import type { Story } from '../../../reports/failure/story.ts'
import { lessons } from '../../../scenarios/lessons/index.ts'
import { stories } from '../support/hostile.ts'
import { stalePlan, staleResult, staleTrace, staleViolation } from '../support/stale-read.ts'
import { chromeTraceFindings } from './support/chrome-trace.ts'
import { isTracesData, spansOf } from './support/otlp-schema.ts'
import { readShiviz, shivizFindings } from './support/shiviz.ts'

const staleStory: Story = {
  token: 'v1.raft-kv.5eed1f.kQ4x',
  scenario: 'raft-kv',
  seed: 0x5eed1f,
  violation: staleViolation,
  plan: stalePlan,
  result: staleResult,
}

function runOf(story: Story): ExportedRun {
  const { scenario, seed, token } = story
  const result = story.result ?? staleResult
  const played = { scenario: lessons.get(5)!.scenario, plan: stalePlan, wire: false }
  return { scenario, seed, token, result, trace: result.trace ?? staleTrace, played, story }
}

const stale = runOf({ ...staleStory, result: { ...staleResult, trace: staleTrace } })
const passed: ExportedRun = { ...stale, story: undefined }

function written(name: ExportName, run: ExportedRun): string {
  return [...EXPORTS[name].write(run).text].join('')
}

/** Checks an export on generated runs with arbitrary node names and message contents. */
async function checkGeneratedRuns(name: ExportName, check: (text: string, run: ExportedRun) => void): Promise<void> {
  const property = fc.property(stories, (story) => {
    check(written(name, runOf(story)), runOf(story))
  })
  await fc.assert(property, { numRuns: 40 })
}

describe('the ShiViz export', () => {
  test('has consistent vector clocks for every event, including lost messages', () => {
    const events = readShiviz(written('shiviz', stale))
    expect(events).toHaveLength(staleTrace.events.length)
    expect(shivizFindings(events)).toEqual([])
    const lost = events.find(({ event }) => event.endsWith('AppendEntries lost #81'))
    expect(lost?.host).toBe('n2')
  })

  test('reduces a long run to its causal slice and renumbers the clocks', () => {
    const last = staleTrace.events.length
    const more = Array.from({ length: 6000 }, (_, index) => ({
      ...staleTrace.events[0]!,
      number: last + index + 1,
      atUs: 9_000_000,
    }))
    const trace = { ...staleTrace, events: [...staleTrace.events, ...more] }
    const { text, remark } = EXPORTS.shiviz.write({ ...stale, trace })
    const events = readShiviz([...text].join(''))
    expect(remark).toContain('led to the failure')
    expect(events.length).toBeGreaterThan(5)
    expect(events.length).toBeLessThan(200)
    expect(shivizFindings(events)).toEqual([])
  })

  test('is valid for arbitrary names', async () => {
    await checkGeneratedRuns('shiviz', (text, { trace }) => {
      const events = readShiviz(text)
      expect(events).toHaveLength(trace.events.length)
      expect(shivizFindings(events)).toEqual([])
    })
  })

  test('the validator used here detects a gap in a vector clock', () => {
    const gap = [{ host: 'n1', clock: new Map([['n1', 2]]), event: '' }]
    expect(shivizFindings(gap)).toHaveLength(2)
  })
})

describe('the Perfetto export', () => {
  test('has a flow arrow for each delivered message', () => {
    const { traceEvents } = JSON.parse(written('perfetto', stale))
    expect(chromeTraceFindings(traceEvents)).toEqual([])
    const arrows = traceEvents.filter(({ ph }: { readonly ph: string }) => ph === 'f')
    const delivered = staleTrace.events.filter(({ kind, cause }) => kind === 'deliver' && cause > 0)
    expect(arrows).toHaveLength(delivered.length)
  })

  test('is valid for arbitrary names', async () => {
    await checkGeneratedRuns('perfetto', (text) =>
      expect(chromeTraceFindings(JSON.parse(text).traceEvents)).toEqual([]),
    )
  })
})

describe('the OpenTelemetry export', () => {
  test('has one trace per operation and contains the parent of every span', () => {
    const document = JSON.parse(written('otlp', stale))
    expect(isTracesData(document)).toBe(true)
    const spans = spansOf(document)
    const ids = new Set(spans.map(({ traceId, spanId }) => `${traceId} ${spanId}`))
    const roots = spans.filter(({ parentSpanId }) => parentSpanId === undefined)
    expect(ids.size).toBe(spans.length)
    expect(roots).toHaveLength(staleResult.history.length)
    for (const { traceId, parentSpanId } of spans)
      if (parentSpanId !== undefined) expect(ids).toContain(`${traceId} ${parentSpanId}`)
  })

  test('is valid for arbitrary names, and no span ends before it starts', async () => {
    await checkGeneratedRuns('otlp', (text) => {
      const document = JSON.parse(text)
      expect(isTracesData(document)).toBe(true)
      for (const { startTimeUnixNano, endTimeUnixNano } of spansOf(document))
        expect(BigInt(endTimeUnixNano)).toBeGreaterThanOrEqual(BigInt(startTimeUnixNano))
    })
  })

  test('the validator used here rejects a numeric timestamp', () => {
    const spans = [{ traceId: 'a'.repeat(32), spanId: 'b'.repeat(16), name: 'x', kind: 1, startTimeUnixNano: 5 }]
    expect(isTracesData({ resourceSpans: [{ scopeSpans: [{ spans }] }] })).toBe(false)
  })
})

describe('Mermaid', () => {
  test('parses the diagram of a failure, that of a run that passed, and the one in Markdown', async () => {
    const inMarkdown = /```mermaid\n(.*?)```/s.exec(written('markdown', stale))![1]!
    for (const diagram of [written('mermaid', stale), written('mermaid', passed), inMarkdown])
      await expect(mermaid.parse(diagram)).resolves.toMatchObject({ diagramType: 'sequence' })
    await expect(mermaid.parse('sequenceDiagram\n  a ->>> b')).rejects.toThrow('participant')
  })

  test('parses the diagram for arbitrary names', async () => {
    const property = fc.property(stories, async (story) => {
      await mermaid.parse(written('mermaid', runOf(story)))
    })
    await fc.assert(property, { numRuns: 40 })
  })
})

describe('histories', () => {
  test.each(['edn', 'jsonl'] as const)('petrel check reads %s, with times and all operations', (name) => {
    const { operations } = parseRecording(written(name, stale), name)
    expect(operations.map(({ outcome }) => outcome)).toEqual(staleResult.history.map(({ outcome }) => outcome))
    expect(operations[0]!.invokedAtMs).toBeCloseTo(staleResult.history[0]!.invokedAtMs)
  })

  test('the EDN export never reuses a Jepsen process number after an unknown outcome', () => {
    const [operation] = staleResult.history
    const history = [0, 1, 2].map((id) => ({
      ...operation!,
      id,
      process: 'c1',
      outcome: 'info' as const,
      invokedAtMs: 10 * id,
      returnedAtMs: 10 * id + 5,
    }))
    const text = written('edn', { ...stale, result: { ...staleResult, history } })
    expect([...text.matchAll(/:process (\d+)/g)].map(([, process]) => process)).toEqual(['0', '0', '1', '1', '2', '2'])
  })
})

describe('asciinema', () => {
  const lesson = lessons.get(5)!
  const playing = (bug: string): ExportedRun => {
    const plan = { ...lesson.plan, settings: { ...lesson.plan.settings, bug } }
    const result = executeRun(lesson.scenario, plan, { trace: true })
    const [violation] = result.violations
    const story = violation && { ...staleStory, scenario: lesson.scenario.name, violation, plan, result }
    const played = { scenario: lesson.scenario, plan, wire: false }
    return {
      scenario: lesson.scenario.name,
      seed: 1,
      token: staleStory.token,
      result,
      trace: result.trace!,
      played,
      story,
    }
  }

  test.each([
    ['failed', 'answers at once', 'BROKEN linearizable'],
    ['passed', 'asks a majority first', 'ok linearizable'],
  ])('plays the screen of a run that %s, in 80 x 24 characters', async (_, bug, shown) => {
    const [header, ...events] = written('asciicast', playing(bug))
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line))
    expect(header).toEqual({ version: 2, width: 80, height: 24, title: 'stale-leader, seed 0x1' })
    const screen = new xterm.Terminal({ cols: header.width, rows: header.height, allowProposedApi: true })
    let last = 0
    const seen: string[] = []
    for (const [seconds, code, data] of events) {
      expect(seconds).toBeGreaterThanOrEqual(last)
      last = seconds
      expect(code).toMatch(/^[om]$/)
      if (code === 'o') await new Promise<void>((done) => screen.write(data, done))
      const { active } = screen.buffer
      expect(active.length).toBe(24)
      seen.push(Array.from({ length: 24 }, (_line, row) => active.getLine(row)!.translateToString()).join('\n'))
    }
    expect(seen.length).toBeGreaterThan(10)
    expect(seen[1]).toContain('PENDING MESSAGES AND TIMERS')
    expect(seen.at(-1)).toContain(shown)
    expect(seen.at(-1)).toContain('petrel replay --watch')
    expect(events.map(([, code]) => code).includes('m')).toBe(bug === 'answers at once')
  })
})

test('the Markdown export contains the replay command and no unescaped user markup', async () => {
  expect(written('markdown', stale)).toContain('```sh\nnpx petrel replay v1.raft-kv.5eed1f.kQ4x\n```')
  await checkGeneratedRuns('markdown', (text) => {
    const outside = text.replace(/^(`{3,})\w+\n.*?\n\1$/gms, '')
    expect(outside).not.toMatch(/[<`[\]*]/)
  })
})
