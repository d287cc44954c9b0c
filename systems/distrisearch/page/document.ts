import { embeddedPage } from '../../../runtime/http/embedded-page.ts'
import { AccountView } from './account-view.ts'
import { BODY } from './body.ts'
import { ChosenFiles } from './chosen-files.ts'
import { HitList } from './hit-list.ts'
import { NodesView } from './nodes-view.ts'
import { SearchView } from './search-view.ts'
import { SessionView } from './session-view.ts'
import { STYLE } from './style.ts'
import { PageTools } from './tools.ts'
import { Transfer } from './transfer.ts'
import { UploadsView } from './uploads-view.ts'

const CLASSES = [
  PageTools,
  SessionView,
  AccountView,
  HitList,
  SearchView,
  NodesView,
  ChosenFiles,
  Transfer,
  UploadsView,
]

/** A node's web interface: search, files, uploads and node status. */
export const searchPage = embeddedPage({
  title: 'DistriSearch',
  style: STYLE,
  body: BODY,
  script: `'use strict'
${CLASSES.map(String).join('\n')}
const tools = new PageTools(document, window)
new SessionView(tools).begin().then((session) => {
  const hits = new HitList(tools)
  const search = new SearchView(tools, hits)
  if (session.isGuest) return
  new AccountView(tools, session)
  new NodesView(tools, search, hits)
  new UploadsView(tools, Transfer, ChosenFiles)
})
document.addEventListener('keydown', (event) => {
  const isTyping = event.target.matches('input, select, textarea') || document.querySelector('dialog[open]') !== null
  if (event.key !== '/' || isTyping || event.ctrlKey || event.metaKey || event.altKey) return
  event.preventDefault()
  tools.element('words').focus()
})
`,
})
