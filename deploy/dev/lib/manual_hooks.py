"""MkDocs hooks that turn pages written for a repository browser into a site.

The README is the home page, and docs/contents.md is the navigation. Files outside docs/ that a page links to are
copied into the site, so that MkDocs checks those links too.
"""

import os
import re
from pathlib import Path
from typing import Any

from mkdocs.structure.files import File  # type: ignore[import-not-found]

TOP = Path(__file__).resolve().parents[3]
DOCS = TOP / "docs"
README = TOP / "README.md"
CONTENTS = DOCS / "contents.md"
RELATIVE_LINK = re.compile(r"(?<=\]\()(?![a-z]+:)[^)#\s]+")


def site_path(source: Path) -> str:
    if source == README:
        return "index.md"
    if source.is_relative_to(DOCS):
        return str(source.relative_to(DOCS))
    # Browsers would download other types instead of showing them.
    suffix = "" if source.suffix == ".md" else ".txt"
    return f"source/{source.relative_to(TOP)}{suffix}"


def on_config(config: Any) -> None:
    """A page that the contents do not list goes to the section for developers."""
    sections = {
        part.splitlines()[0]: re.findall(r"\]\(([^)#]+)\)", part) for part in CONTENTS.read_text().split("\n## ")[1:]
    }
    listed = {page for pages in sections.values() for page in pages}
    for page in sorted(DOCS.rglob("*.md")):
        if site_path(page) not in listed and not config.not_in_nav.match_file(site_path(page)):
            sections["For developers"].append(site_path(page))
    config.nav = ["index.md", *({title: pages} for title, pages in sections.items())]


def on_files(files: Any, config: Any) -> None:
    pending = [README, *DOCS.rglob("*.md")]
    seen = set(pending)
    while pending:
        source = pending.pop()
        if not source.is_relative_to(DOCS):
            files.append(File.generated(config, site_path(source), abs_src_path=str(source)))
        if source.suffix == ".md":
            targets = {(source.parent / link).resolve() for link in RELATIVE_LINK.findall(source.read_text())}
            pending += [target for target in targets - seen if target.is_file()]
            seen |= targets


def on_page_markdown(markdown: str, page: Any, **_: Any) -> str:
    def relocate(link: re.Match[str]) -> str:
        target = (Path(page.file.abs_src_path).parent / link[0]).resolve()
        return os.path.relpath(site_path(target), Path(page.file.src_uri).parent)

    return RELATIVE_LINK.sub(relocate, markdown)
