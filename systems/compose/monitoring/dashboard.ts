/** Lays out a system's panels in Grafana's JSON model of a dashboard. */
import type { Panel } from '../../cluster/system/containers.ts'
import { withSharedPanels } from './panels.ts'

export const DATA_SOURCE = { type: 'prometheus', uid: 'prometheus' }

/** The model's version in Grafana 11. Later releases migrate it when they load it. */
const SCHEMA_VERSION = 39
const COLUMNS = 3
/** Grafana's grid is 24 units wide. */
const PANEL_WIDTH = 24 / COLUMNS
const PANEL_HEIGHT = 8

export function dashboardOf(system: string, panels: readonly Panel[]): object {
  return {
    uid: `petrel-${system}`,
    title: system,
    schemaVersion: SCHEMA_VERSION,
    time: { from: 'now-30m', to: 'now' },
    refresh: '10s',
    panels: withSharedPanels(panels).map(timeSeriesOf),
  }
}

function timeSeriesOf({ title, query, legend = '{{instance}}', unit }: Panel, index: number): object {
  const column = index % COLUMNS
  const row = Math.floor(index / COLUMNS)
  return {
    id: index + 1,
    type: 'timeseries',
    title,
    datasource: DATA_SOURCE,
    gridPos: { x: column * PANEL_WIDTH, y: row * PANEL_HEIGHT, w: PANEL_WIDTH, h: PANEL_HEIGHT },
    fieldConfig: { defaults: { unit: unit ?? 'short', min: 0 }, overrides: [] },
    targets: [{ refId: 'A', datasource: DATA_SOURCE, expr: query, legendFormat: legend }],
  }
}
