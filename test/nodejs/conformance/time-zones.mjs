// Local time is computed by Petrel, so it is compared with the engine's around transitions and for many date formats.
const DAYS = [
  '2024-03-10',
  '2024-3-1',
  '11/03/2024',
  'Mar 31 2024',
  'Sun, 27 Oct 2024',
  '7-Apr-2024',
  '2024',
  'nonsense',
]
const TIMES = ['', 'T02:30', 'T01:30:00.5', ' 01:30', ' 2:30:15 PM']
const ZONES = ['', 'Z', '+05:30', ' -0800', ' GMT+1', ' est', ' (UTC)']
const FIELDS = ['FullYear', 'Month', 'Date', 'Hours', 'Minutes', 'Seconds', 'Milliseconds']

for (const zone of ['UTC', 'America/New_York', 'Europe/Berlin', 'America/St_Johns', 'Australia/Lord_Howe']) {
  process.env.TZ = zone
  for (const start of DAYS.flatMap((day) => TIMES.map((time) => day + time)))
    console.log(zone, start, ZONES.map((end) => Date.parse(start + end)).join())
  for (const date of [
    new Date(2024, 2, 10, 2, 30),
    new Date(2024, 9, 27, 2, 30),
    new Date('2024-11-03T01:30'),
    new Date(NaN),
  ]) {
    console.log(+date, String(date), date.getTimezoneOffset(), date.getDay(), date.getYear(), date.toLocaleString('de'))
    console.log(FIELDS.map((field) => `${date[`get${field}`]()} ${new Date(date)[`set${field}`](2000)}`).join())
  }
  console.log(Intl.DateTimeFormat().resolvedOptions().timeZone)
}
