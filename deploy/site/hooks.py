"""Lets MkDocs show pages that are written for the repository."""

import os
import re
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
INDEX = "docs/README.md"
LINK = re.compile(r"\[([^]]+)]\(([^):#\s]+)\)")


def on_config(config: Any) -> None:
    pages = Path(config["docs_dir"])
    for page in sorted(pages.rglob("*.md")):
        add_pages_for_sources(pages, page)
    config["nav"] = read_navigation(pages)
    config["mdx_configs"]["toc"]["slugify"] = github_anchor


def github_anchor(heading: str, separator: str) -> str:
    return re.sub(r"[^\w -]", "", heading).lower().replace(" ", separator)


def add_pages_for_sources(pages: Path, page: Path) -> None:
    """Points each link to a source file or a folder at a new page that shows it."""

    def redirect(link: re.Match[str]) -> str:
        target = link[2].rstrip("/")
        path = Path(os.path.relpath(page.parent / target, pages))
        if path.suffix in (".md", ".png", ".svg") or not (ROOT / path).exists():
            return link[0]
        added = pages / f"{path}.md"
        added.parent.mkdir(parents=True, exist_ok=True)
        added.write_text(f"# {path}\n\n{describe(ROOT / path)}\n", "utf-8")
        return f"[{link[1]}]({target}.md)"

    page.write_text(LINK.sub(redirect, page.read_text("utf-8")), "utf-8")


def describe(source: Path) -> str:
    if source.is_file():
        return f"````\n{source.read_text('utf-8')}\n````"
    lines = []
    for entry in sorted(source.iterdir()):
        if entry.suffix == ".md":
            title = entry.read_text("utf-8").splitlines()[0].lstrip("# ")
            lines.append(f"- [{title}]({source.name}/{entry.name})")
        else:
            lines.append(f"- `{entry.name}`")
    return "\n".join(lines)


def read_navigation(pages: Path) -> list[dict[str, Any]]:
    """Each heading of the index is a section, and each line "- NAME: LINKS" a group in it."""
    navigation: list[dict[str, Any]] = [{"Home": "README.md"}, {"Contents": INDEX}]
    section: list[dict[str, Any]] = []
    for line in (pages / INDEX).read_text("utf-8").splitlines():
        links = [{title: os.path.normpath(f"docs/{target}")} for title, target in LINK.findall(line)]
        if line.startswith("## "):
            section = []
            navigation.append({line[3:]: section})
        elif line.startswith("- "):
            section.append({line[2:].split(":")[0]: links})
        else:
            section.extend(links)
    return navigation
