# SPDX-License-Identifier: GPL-3.0-or-later
"""The club's site in Django: python -m django migrate --run-syncdb --settings django_settings, then runserver."""

import club
import pages
from django.contrib import admin, auth
from django.contrib.auth.decorators import login_required
from django.contrib.staticfiles.views import serve
from django.http import HttpRequest, HttpResponse, HttpResponseForbidden, HttpResponseRedirect
from django.middleware.csrf import get_token
from django.shortcuts import render
from django.urls import path
from voting import votes


def login(request: HttpRequest) -> HttpResponse:
    if request.method != "POST":
        token = f'<input type="hidden" name="csrfmiddlewaretoken" value="{get_token(request)}">'
        return HttpResponse(pages.login(token))
    member, names = request.POST.get("member", ""), club.names_by_id()
    if member not in names:
        return HttpResponseForbidden()
    is_secretary = member == club.SECRETARY
    account = {"username": names[member], "is_staff": is_secretary, "is_superuser": is_secretary}
    user, _ = auth.get_user_model().objects.get_or_create(pk=member, defaults=account)
    auth.login(request, user)
    return HttpResponseRedirect(pages.after_login(request.GET.get("next")))


@login_required
def home(request: HttpRequest) -> HttpResponse:
    rows = [(votes[name], votes[name].state_of(request.user.pk)) for name in votes]
    return render(request, "home.html", {"rows": rows, "is_staff": str(request.user.pk) == club.SECRETARY})


urlpatterns = [
    path("", home),
    path("admin/", admin.site.urls),
    path("login", login),
    path("static/<path:path>", serve, {"insecure": True}),
]

# The votes
vote_pages = votes.django(
    authenticate=lambda request: str(request.user.pk or ""),
    may_organise=lambda request, _name: request.user.has_perm("club_votes.change_vote"),
)
urlpatterns.insert(0, path("votes/", vote_pages))
