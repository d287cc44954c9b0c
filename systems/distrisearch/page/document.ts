import { embeddedPage } from '../../../runtime/http/embedded-page.ts'
import { AccountView } from './account-view.ts'
import { BODY } from './body.ts'
import { ChosenFiles } from './chosen-files.ts'
import { Downloads } from './downloads.ts'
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
  Downloads,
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
const sessionView = new SessionView(tools)
const hits = new HitList(tools, new Downloads(tools))
const search = new SearchView(tools, hits)
sessionView.begin().then((session) => {
  search.ask(0)
  if (session.isGuest) return
  new AccountView(tools, session)
  const nodes = new NodesView(tools, search, hits)
  const uploads = new UploadsView(tools, Transfer, ChosenFiles)
  sessionView.onEnded = () => {
    nodes.end()
    if (uploads.isBusy()) uploads.stop()
    hits.show([])
    search.ask(0)
  }
})
document.getElementById('notice-close').addEventListener('click', () => tools.notify('', ''))
document.addEventListener('keydown', (event) => {
  const isTyping = event.target.matches('input, select, textarea') || document.querySelector('dialog[open]') !== null
  if (event.key !== '/' || isTyping || event.ctrlKey || event.metaKey || event.altKey) return
  event.preventDefault()
  tools.element('words').focus()
})
`,
})
