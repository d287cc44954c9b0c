import { EventEmitter } from 'node:events'
import xterm from '@xterm/headless'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { AutoPlay } from '../../../commands/learn/auto-play.ts'
import { Keeper } from '../../../commands/learn/keeper.ts'
import { listOfLessons } from '../../../commands/learn/learn.ts'
import { Viewer } from '../../../commands/learn/viewer.ts'
import type { Ask, Change, Lesson } from '../../../explore/session/lesson.ts'
import type { Style } from '../../../reports/text/style.ts'
import { catalogueOf } from '../../../runner/project/lessons.ts'
import { fillTerminal, type Input, type Output } from '../../../runner/terminal/full-screen.ts'
import { lessons } from '../../../scenarios/lessons/index.ts'
import { sharedFolder } from '../../support/temp-folder.ts'
import { sample, sized } from '../../support/extended.ts'

const SIZES = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
]
const STYLES: readonly (Style & { readonly name: string })[] = [
  { name: 'ASCII without colour', colour: 0, unicode: false },
  { name: 'colour', colour: 1, unicode: true },
]
const folder = sharedFolder()
const viewerOf = (lesson: Lesson): Viewer =>
  new Viewer(lesson.title, new Keeper(catalogueOf(lesson), lesson.scenario, folder), lesson.plan, lesson)

/** A resizable terminal emulator. */
class Terminal extends EventEmitter {
  readonly screen: InstanceType<typeof xterm.Terminal>
  isRaw = false

  constructor(size: { readonly columns: number; readonly rows: number }) {
    super()
    this.screen = new xterm.Terminal({ cols: size.columns, rows: size.rows, allowProposedApi: true })
  }
  get columns(): number {
    return this.screen.cols
  }
  get rows(): number {
    return this.screen.rows
  }
  write(text: string): boolean {
    this.screen.write(text)
    return true
  }
  setRawMode(isRaw: boolean): this {
    this.isRaw = isRaw
    return this
  }
  resume(): this {
    return this
  }
  pause(): this {
    return this
  }
  /** The screen contents after all pending writes. */
  async lines(): Promise<readonly string[]> {
    await new Promise<void>((done) => this.screen.write('', done))
    const { active } = this.screen.buffer
    return Array.from({ length: this.rows }, (_, row) => active.getLine(active.baseY + row)!.translateToString(true))
  }
}

function expectAllStateOn(screen: string, { session }: Viewer, { nodeWords }: Lesson): void {
  const lines = session.frame.nodes.flatMap(({ id, state }) => (state === undefined ? [] : nodeWords!(state, id)))
  for (const line of lines)
    expect(screen.split(line.trim()).length).toBeGreaterThan(lines.filter((other) => other === line).length)
  expect(screen.includes('VIOLATED')).toBe(session.frame.broken.length > 0)
}

describe.each([...lessons])('lesson %i', (_, lesson) => {
  test.each(
    sample(
      SIZES.flatMap((size) => STYLES.map((style) => ({ ...size, ...style }))),
      1,
    ),
  )('auto-plays to the end at $columns x $rows in $name', async ({ columns, rows, colour, unicode }) => {
    const viewer = viewerOf(lesson)
    const player = new AutoPlay(viewer)
    const terminal = new Terminal({ columns, rows })
    const seen = new Set<string>()
    while (!viewer.teaching!.isOver) {
      player.tick()
      if (viewer.isOnTheWay) continue
      const told = viewer.teaching!.story.join()
      if (seen.has(told)) continue
      seen.add(told)
      const drawn = viewer.draw({ columns, rows }, { colour, unicode })
      expect(drawn).toHaveLength(rows)
      terminal.write(`\x1b[H${drawn.join('\r\n')}`)
      const lines = await terminal.lines()
      // The end of every paragraph must be visible, so nothing was truncated.
      const shown = lines.join(' ').replace(/\s+/g, ' ')
      for (const paragraph of viewer.teaching!.story) expect(shown).toContain(paragraph.split(' ').slice(-2).join(' '))
      expectAllStateOn(shown, viewer, lesson)
      if (!unicode) expect(lines.join('')).toMatch(/^[ -~]*$/)
    }
    // The last run that the lesson started passes, so that a task is not solved from the start.
    expect([...viewer.session.branches].reverse().find(({ from }) => !from)!.playback.result.verdict).toBe('ok')
    expect(viewer.session.branches[0]!.playback.result.verdict).toBe('violated')
  })

  test('marks a proposed change as helpful exactly when it makes the run pass', () => {
    for (const step of lesson.steps) {
      if (!('change' in step)) continue
      for (const [place, { helps }] of step.choices.entries()) {
        const viewer = viewerOf(lesson)
        while (!viewer.teaching!.story[0]!.startsWith(step.change)) {
          while (viewer.isOnTheWay) viewer.tick()
          viewer.press(viewer.teaching!.rightKey)
        }
        viewer.press(String(place + 1))
        while (viewer.isOnTheWay) viewer.tick()
        expect(viewer.session.playback.result.verdict === 'ok').toBe(helps)
        expectAllStateOn(small(viewer), viewer, lesson)
      }
    }
  })
})

/** Plays a lesson with the correct answers until a page contains the given text. */
function viewerAt(number: number, told: string, changes = {}): Viewer {
  const viewer = viewerOf({ ...lessons.get(number)!, ...changes })
  while (!viewer.teaching!.story.join().includes(told)) {
    viewer.press(viewer.teaching!.rightKey)
    while (viewer.isOnTheWay) viewer.tick()
  }
  return viewer
}
const drawn = (viewer: Viewer): string => viewer.draw({ columns: 200, rows: 60 }, STYLES[0]!).join('\n')
const small = (viewer: Viewer): string => viewer.draw(SIZES[0]!, STYLES[0]!).join('\n')

test('after the correct change, playback stops at the event that the lesson describes', () => {
  const elected = viewerAt(3, 'n3 asks first')
  expect(elected.session.frame.atMs).toBeCloseTo(242, 0)
  const states = elected.session.frame.nodes.map(({ state }) => state as { votedFor: string; role: string })
  expect(states.map(({ votedFor }) => votedFor)).toEqual(['n1', 'n3', 'n3'])
  expect(states[2]!.role).toBe('leader')
  expect(drawn(viewerAt(5, 'c2 reads new'))).toContain('get x -> new')
})

test('a write in a lesson shows "ok" instead of the previous value', () => {
  expect(drawn(viewerAt(5, 'c1 has written x = new'))).toContain('set x=new -> ok')
})

test('the log repair lesson shows the log of each server', () => {
  const screen = drawn(viewerAt(4, 'skips entry 3'))
  expect(screen).toContain('log t1 t1:x=1 t1:y=1 t2:x=2')
  expect(screen).toContain('log t1 t1:x=1 t2 t2:x=2')
})

test('space plays to the next page and never skips an open question', () => {
  const viewer = viewerAt(3, 'Who wins term 1?')
  const { event } = viewer.session
  for (let tick = 0; tick < 50; tick++) {
    viewer.press(' ')
    viewer.tick()
  }
  expect(viewer.session.event).toBe(event)
  viewer.press('3')
  viewer.press(' ')
  while (viewer.tick());
  expect(viewer.teaching!.story[0]).toContain('n2 refuses n1 its vote')
})

test('the correct answer stays visible with its explanation', () => {
  const viewer = viewerAt(12, 'When will the other four')
  viewer.press('1')
  expect(viewer.teaching!.story.slice(1)).toEqual(['1  Never', expect.stringMatching(/^Right\. /)])
})

test('Enter dismisses the completion message of a lesson without creating a branch', () => {
  const viewer = viewerAt(3, 'Lesson complete')
  const { length } = viewer.session.branches
  expect(drawn(viewer)).toContain('Enter continue')
  viewer.press('enter')
  expect(viewer.session.branches).toHaveLength(length)
  expect(drawn(viewer)).toMatch(/Enter deliver/)
  viewer.press('enter')
  expect(viewer.session.branches).toHaveLength(length + 1)
})

test('a past fault is drawn with the roles that nodes had at that time', () => {
  expect(drawn(viewerAt(5, 'Term 2 has a leader'))).toMatch(/0\.400 +L1 \/+ F1 +F1 .* partition/)
})

test('the lesson list wraps between words in a narrow terminal', () => {
  const lines = listOfLessons({ colour: 0, unicode: false }, 60).split('\n')
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(60)
  expect(lines.join(' ').replace(/ +/g, ' ')).toContain('two nodes request a Ricart-Agrawala lock at once')
  expect(listOfLessons({ colour: 0, unicode: false }).split('\n')).toHaveLength(lessons.size + 3)
})

test('the lesson list aligns all descriptions in one column', () => {
  const lines = listOfLessons({ colour: 0, unicode: true }).split('\n')
  const columns = [...lessons.values()].map(({ about }, place) => lines[place + 1]!.indexOf(about))
  expect(new Set(columns).size).toBe(1)
})

test('a failing run announces its violation, and b jumps to it', () => {
  const { title, scenario, plan } = lessons.get(5)!
  const viewer = new Viewer(title, new Keeper(catalogueOf(lessons.get(5)!), scenario, folder), plan)
  expect(drawn(viewer)).toContain('This run violates linearizable(x). Press b to jump there.')
  for (const from of ['g', 'G']) {
    for (const key of [from, 'b']) {
      viewer.press(key)
      viewer.tick()
    }
    expect(viewer.session.event).toBe(viewer.session.playback.result.violations[0]!.atEvent)
    expect(drawn(viewer)).toMatch(
      /VIOLATED linearizable\(x\): [^]* T1 c1 set x=old -> ok; T2 c1 set x=new -> ok; T3 c2 get x -> old/,
    )
  }
  const whole = viewerAt(3, 'Lesson complete')
  whole.press('b')
  expect(drawn(whole)).toContain('This run has no violations.')
})

test('shows a progress message before simulating a change', () => {
  const viewer = viewerAt(3, 'Which change')
  viewer.press('1')
  expect(viewer.session.branches).toHaveLength(1)
  expect(drawn(viewer)).toContain('with this change: Double the timeout')
  while (viewer.isOnTheWay) viewer.tick()
  expect(viewer.session.branches).toHaveLength(2)
  expect(drawn(viewer)).toContain('VIOLATED leader is known')
})

test('a liveness property shows "not yet" until it holds', () => {
  expect(drawn(viewerAt(3, 'Who wins term 1?'))).toContain('not yet leader is known')
  expect(drawn(viewerAt(5, 'c1 has written x = old'))).toContain('so far ok leader is known')
})

test('a search without matches shows a message and does not move', () => {
  const viewer = viewerAt(3, 'Who wins term 1?')
  const { event } = viewer.session
  for (const key of ['/', ...'nowhere', 'enter']) viewer.press(key)
  expect(drawn(viewer)).toContain('No later event matches "nowhere"')
  expect(viewer.session.event).toBe(event)
})

test('the help screen and status line list only the available keys', () => {
  const viewer = viewerAt(3, 'Who wins term 1?')
  expect(drawn(viewer)).not.toContain('Enter deliver')
  viewer.press('?')
  expect(drawn(viewer)).toContain('1-3 answer')
  expect(drawn(viewer)).not.toContain('choose a node')
  // The help must fit even in a small window.
  expect(viewer.draw(SIZES[0]!, STYLES[0]!).join('\n')).toContain('this event changed it')
})

test.each(['ask', 'change'])('neither position nor length gives away the right answer of "%s" steps', (kind) => {
  const steps = [...lessons.values()].flatMap((lesson) => lesson.steps).filter((step) => kind in step)
  const questions = (steps as (Ask | Change)[]).map((step) =>
    'ask' in step ? step.answers : step.choices.map(({ text, helps }) => ({ text, isRight: helps })),
  )
  const longest = questions.map((options) => [...options].sort((a, b) => b.text.length - a.text.length)[0])
  for (const guesses of [longest, ...[0, 1, 2].map((index) => questions.map((options) => options[index]))])
    expect(guesses.filter((guess) => guess!.isRight).length).toBeLessThan(questions.length / 2)
})

test('a fault key takes effect at once in a new branch, and the viewer announces the return to the lesson', () => {
  const viewer = viewerAt(4, 'appends y=1')
  const after = (key: string): string => (viewer.press(key), small(viewer))
  expect(small(viewer)).toContain('PARTITION {n1 c1} | {n2 n3 c2}')
  expect(after('c')).toMatch(/n1.DOWN[^]*New branch: /)
  expect(after('c')).toContain('The selected node is not running')
  expect(after('r')).not.toContain('DOWN')
  expect(after('P')).toContain('PARTITION {n1} | {n2 n3 c2} | {c1}')
  expect(after('h')).not.toContain('PARTITION')
  expect(after('enter')).toMatch(/n1.leader[^]*Back in the lesson's run[^]*appends y=1/)
})

test('heartbeat events are collapsed into one row until f is pressed', () => {
  const viewer = viewerAt(5, 'This is a stale read', { eventWords: undefined })
  expect(drawn(viewer)).toMatch(/set x=new -> ok[^]*\d+ heartbeat events[^]*get x -> old/)
  viewer.press('f')
  expect(drawn(viewer)).not.toMatch(/heartbeat events|set x=new/)
})

test('the fields that a lesson selects are shown for every node', () => {
  const { nodeWords: _, ...lesson } = lessons.get(3)!
  const viewer = viewerOf({ ...lesson, fields: ['votedFor'] })
  while (viewer.isOnTheWay) viewer.tick()
  expect(small(viewer).match(/votedFor=/g)).toHaveLength(3)
})

test('a task is solved only by a fault that makes the run fail', () => {
  const viewer = viewerAt(8, 'Your task')
  viewer.press('c')
  expect(drawn(viewer)).toContain('This branch still passes')
  for (const key of ['enter', 'P', 'n']) viewer.press(key)
  expect(drawn(viewer)).toContain('Now the run fails: it violates "mutual exclusion"')
})

test('lesson 14 stops at the timeout that it describes', () => {
  expect(viewerAt(14, 'c4 times out').session.frame.atMs).toBe(1_010)
})

describe('the o (operation) key', () => {
  const pressAll = (viewer: Viewer, ...keys: readonly string[]): string => {
    for (const key of keys) {
      viewer.press(key)
      viewer.tick()
    }
    return drawn(viewer)
  }
  const { title, scenario, plan } = lessons.get(5)!
  const begin = (): Viewer => new Viewer(title, new Keeper(catalogueOf(lessons.get(5)!), scenario, folder), plan)
  const inputsOf = ({ session }: Viewer) =>
    session.playback.result.history.map(({ process, input }) => [process, input])

  test('sends the chosen operation with typed or selected values', () => {
    const viewer = begin()
    expect(pressAll(viewer, 'o')).toMatch(/1 {2}set, with key and value: such as set x=old[^]*2 {2}get, with key/)
    expect(pressAll(viewer, '1')).toContain('key: type it, or choose one')
    expect(pressAll(viewer, 'down', 'up')).toContain('> x')
    // q and other letters are text here.
    expect(pressAll(viewer, 'enter', ...'quick', 'backspace')).toContain('quic_')
    expect(pressAll(viewer, 'enter')).toContain('Which client should send set x=quic')
    expect(pressAll(viewer, 'j', 'enter')).toContain('set x=quic')
    expect(viewer.session.branches).toHaveLength(2)
    expect(inputsOf(viewer)).toContainEqual(['c2', { action: 'set', key: 'x', value: 'quic' }])
  })

  test('pauses playback while prompting', () => {
    const viewer = begin()
    pressAll(viewer, ' ', 'o')
    const { event } = viewer.session
    for (let tick = 0; tick < 5; tick++) viewer.tick()
    expect(viewer.session.event).toBe(event)
  })

  test('changes nothing when cancelled and reports a run without clients', () => {
    const viewer = begin()
    pressAll(viewer, 'o', '2', 'escape')
    expect(viewer.session.branches).toHaveLength(1)
    const { title: other, scenario: silent, plan: quiet } = lessons.get(3)!
    const alone = new Viewer(other, new Keeper(catalogueOf(lessons.get(3)!), silent, folder), quiet)
    expect(pressAll(alone, 'o')).toContain('This run has no client operations.')
  })
})

test('the viewer survives random keys at any window size', async () => {
  const key = fc.constantFrom(
    ...' npgGjkxDztcrPhKoATwSE?/1239',
    'enter',
    'tab',
    'backspace',
    'escape',
    'up',
    'down',
    'ж',
    '\0',
  )
  const size = fc.record({ columns: fc.integer({ min: 1, max: 210 }), rows: fc.integer({ min: 1, max: 70 }) })
  const number = fc.constantFrom(3, 5)
  const property = fc.property(
    fc.array(key, { maxLength: 25 }),
    size,
    fc.nat(1),
    number,
    (keys, window, style, lesson) => {
      const viewer = viewerOf(lessons.get(lesson)!)
      viewer.draw(window, STYLES[0]!)
      for (const pressed of keys) {
        expect(viewer.press(pressed)).toBe(true)
        viewer.tick()
      }
      expect(viewer.draw(window, { ...STYLES[style]!, colour: 0 })).toHaveLength(window.rows)
    },
  )
  await fc.assert(property, { seed: 1, numRuns: sized(8, 25) })
})

describe('the terminal is restored', () => {
  const begin = () => {
    const terminal = new Terminal(SIZES[0]!)
    terminal.write('$ petrel learn 3')
    const viewer = viewerOf(lessons.get(3)!)
    return { terminal, viewer, tty: terminal as unknown as Input & Output }
  }
  const screenOf = (viewer: Viewer) => ({
    press: (key: string) => viewer.press(key),
    tick: () => viewer.tick(),
    draw: (size: { readonly columns: number; readonly rows: number }) => viewer.draw(size, STYLES[0]!),
  })

  test.each([
    ['q', undefined],
    ['\x03', 'SIGINT'],
  ])('after %j, even if the window was resized', async (key, signal) => {
    const { terminal, viewer, tty } = begin()
    const ended = fillTerminal(screenOf(viewer), tty, tty)
    expect(terminal.isRaw).toBe(true)
    expect((await terminal.lines())[0]).toContain('Split vote')
    terminal.screen.resize(100, 30)
    terminal.emit('resize')
    expect((await terminal.lines()).at(-1)).toContain('q quit')
    terminal.emit('data', Buffer.from(`n${key}`))
    expect(await ended).toBe(signal)
    expect((await terminal.lines())[0]).toBe('$ petrel learn 3')
    expect([terminal.isRaw, terminal.listenerCount('data'), terminal.listenerCount('resize')]).toEqual([false, 0, 0])
  })

  test('when drawing throws', async () => {
    const { terminal, viewer, tty } = begin()
    const draw = () => {
      throw new Error('a broken scenario')
    }
    await expect(fillTerminal({ ...screenOf(viewer), draw }, tty, tty)).rejects.toThrow('a broken scenario')
    expect((await terminal.lines())[0]).toBe('$ petrel learn 3')
    expect(terminal.isRaw).toBe(false)
  })
})

test('the RPC lesson does not mention candidates, leaders or elections', () => {
  for (const text of ['n1 is a key-value server', 'What does the retry do?'])
    expect(drawn(viewerAt(1, text))).not.toMatch(/candidate|leader|election/)
})

test('lesson 3 shows the refused vote, explains all that it shows, and names the next lesson', () => {
  const refusal = small(viewerAt(3, 'n2 refuses'))
  expect(refusal).toContain('vote refused')
  expect(refusal).not.toMatch(/Durable|linearizability/)
  expect(small(viewerAt(3, 'n1 times out'))).not.toContain('timer heartbeat')
  expect(small(viewerAt(3, 'The run passes'))).not.toContain('not yet')
  expect(small(viewerAt(3, 'Raft breaks'))).toContain('petrel learn 4')
})
