import { expect, test } from 'vitest'
import { Keeper } from '../../../commands/learn/keeper.ts'
import { Viewer } from '../../../commands/learn/viewer.ts'
import { catalogueOf } from '../../../runner/project/lessons.ts'
import { lessons } from '../../../scenarios/lessons/index.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

/** Plays a lesson at 80 x 24 up to the first page that contains `text`, and then presses `keys`. */
function screenAt(number: number, text: string, keys = ''): string {
  const lesson = lessons.get(number)!
  const keeper = new Keeper(catalogueOf(lesson), lesson.scenario, temporaryFolder())
  const viewer = new Viewer(lesson.title, keeper, lesson.plan, lesson)
  const draw = (): string => viewer.draw({ columns: 80, rows: 24 }, { colour: 0, unicode: false }).join('\n')
  for (; !viewer.teaching!.isOver; viewer.press(viewer.teaching!.rightKey)) {
    while (viewer.isOnTheWay) viewer.tick()
    if (!draw().includes(text)) continue
    for (const key of keys) viewer.press(key)
    return draw()
  }
  throw new Error(`no page of lesson ${number} contains "${text}"`)
}

test.each([
  [7, /Vote: yes[^]*timeout[^]*Decision: commit/],
  [11, /copy kate/],
  [12, /lost: store kate[^]*partition ends/],
  [13, /get john[^]*no answer in time/],
  [14, /query timed out[^]*no answer in time/],
  [15, /sale 40[^]*w1 loses power[^]*lost: ack 40[^]*sale 40/],
  [16, /calls an election[^]*I take over[^]*m2 crashes/],
  [17, /copy of plan\.txt[^]*0 hits, complete/],
])('the failure screen of lesson %i shows the decisive events', (number, events) => {
  expect(screenAt(number, 'VIOLATED').split('PENDING')[0]).toMatch(events)
})

test('f unfolds the events that a lesson does not name', () => {
  expect(screenAt(17, 'VIOLATED').split('PENDING')[0]).not.toContain('Gossip')
  expect(screenAt(17, 'VIOLATED', 'f').split('PENDING')[0]).toContain('Gossip')
})

test('screens agree with the questions and their answers', () => {
  expect(screenAt(15, 'Which sales')).toContain('holds 1 for w1')
  expect(screenAt(16, 'recovered its stations')).toMatch(/w1.running/)
  expect(screenAt(17, 'Two seconds later', '2')).toContain('No, try again. That is not prompt')
})

test('no lesson blames a design that it does not name', () => {
  expect(JSON.stringify([...lessons.values()].map(({ steps }) => steps))).not.toContain('published design')
})
