// Reloads the page of a running hunt, and keeps the reader's place. A file: URL cannot be fetched.
{
  const RELOAD_MS = 3000;
  const GRACE_MS = 60000;
  const banner = document.getElementById("draft");
  const details = [...document.querySelectorAll("details")];
  // The rest of a summary has counts, which change.
  const nameOf = (element) => element.id || element.firstChild.firstChild.textContent;

  if (history.state?.open) {
    for (const element of details) element.open = history.state.open.includes(nameOf(element));
    scrollTo(0, history.state.y);
    history.replaceState(null, "");
  }
  if (banner) {
    const isOverdue = Date.now() > Number(banner.dataset.due) * 1000 + GRACE_MS;
    const reload = () => {
      if (document.hidden || !getSelection().isCollapsed) return;
      history.replaceState({ y: scrollY, open: details.filter((element) => element.open).map(nameOf) }, "");
      location.reload();
    };

    banner.append(
      isOverdue ? " Its next update is overdue, so it was probably killed." : " The page refreshes itself.",
    );
    setInterval(reload, isOverdue ? GRACE_MS : RELOAD_MS);
  }
}
