// After a double click, one caller holds a random link that the other has overwritten. Fix: the first link stays.
export default {
  schema: 'CREATE TABLE documents (id int PRIMARY KEY, link text); INSERT INTO documents VALUES (1)',
  routes: ({ q, fixed }) => {
    const save = async (link) =>
      (await q(`UPDATE documents SET link = ${link} WHERE id = 1 RETURNING link`, crypto.randomUUID()))[0]
    return {
      'POST /link': async () => {
        const [found] = await q('SELECT link FROM documents WHERE id = 1')
        return found.link ? found : await save(fixed ? 'coalesce(link, $1)' : '$1')
      },
      // This one replaces the link serially too.
      'POST /link/rotate': () => save('$1'),
    }
  },
  test: ({ post }) => ({ operations: { share: () => post('/link'), rotate: () => post('/link/rotate') } }),
}
