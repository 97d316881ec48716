// Before anything is drawn, so that a dark page does not flash white.
(() => {
  const theme = new URLSearchParams(location.search).get("theme") ?? localStorage.getItem("gamut.theme");
  if (theme === "dark" || theme === "light") document.documentElement.dataset.theme = theme;
})();
