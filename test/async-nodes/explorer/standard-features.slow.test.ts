import { describe, expect, test } from 'vitest'
import { simulate } from '../../../runner/vitest/simulate.ts'
import { createPage, exploreAll, explored, sweepWhole } from './support.ts'

/** With a key, the server stores a note once, however often it is sent. */
function notesPage(body, field, { hasKey }) {
  const script = `call('GET', '/notes').catch(() => toast('Could not load'))
    addEventListener('submit', (event) => {
      event.preventDefault()
      const text = event.target.${field}.value
      call('POST', '/notes', { text, key: ${hasKey} ? text : undefined }).then(() => toast('Saved'), () => toast('Failed'))
    })`
  return createPage(body, script)
}

const formOf = (name, attributes = '') =>
  `<form ${attributes}><input aria-label="Note" name="${name}"><button>Add</button></form>`
const HIDDEN_FIELDS = [
  'style',
  'id',
  'type',
  'form',
  'options',
  'getAttribute',
  'parentElement',
  'firstChild',
  'matches',
]
const hiding = HIDDEN_FIELDS.map((name) => `<input type="hidden" name="${name}">`).join('')

describe.each([
  ['is read by its name', formOf('note'), 'note'],
  ['hides the title of its form', formOf('title'), 'title'],
  [
    'is among others that hide what Petrel reads',
    formOf('elements', 'style="margin: 0"').replace('<button', `${hiding}<button`),
    'elements',
  ],
  ['is in a popover', `<button popovertarget="panel">New note</button>${formOf('note', 'id="panel" popover')}`, 'note'],
  [
    'is beside a button that writes a mail',
    `${formOf('note')}<button onclick="location.href = 'mailto:help@example.com'">Contact</button>`,
    'note',
  ],
])('a page whose field %s', (_, body, field) => {
  test('fails if it stores a note twice', async () => {
    const { failures } = await exploreAll(explored({ page: notesPage(body, field, { hasKey: false }) }))
    expect(failures).toEqual([expect.stringMatching(/^a value is stored once: .* presses twice/)])
  })

  test('passes otherwise', async () => {
    expect(await sweepWhole(explored({ page: notesPage(body, field, { hasKey: true }) }))).toMatchObject({
      verdict: 'ok',
      exploration: { writes: ['POST /api/notes'] },
    })
  })
})

test.each([
  ['document.fonts.ready', 'document.fonts'],
  [`cookieStore.get('theme')`, 'cookieStore'],
])('a page that throws at %s is UNKNOWN, because a browser would not', async (code, name) => {
  const body = `${formOf('note')}<button onclick="${code}">Theme</button>`
  const summary = await simulate(explored({ page: notesPage(body, 'note', { hasKey: true }) }), {}, 'test')
  expect(summary).toMatchObject({ verdict: 'unknown', reason: expect.stringContaining(`just asked for ${name}`) })
})
